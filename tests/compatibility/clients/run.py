"""Runs real clients, unmodified, as Debian packages them, on three-node clusters of namespaces, and compares the answers
with those that Debian's Pacemaker gives to the same steps.

usage: python3 -m tests.compatibility.clients.run [--debian 12|13|testing] [--packages DIR] [--against ours|debian|both] [CLIENT[/FLOW]...]

  both     (default) every flow runs on a cluster of our daemons and on one of Debian's; a step passes when both meet its
           expectations and their answers are equal once times, versions and durations are hidden
  ours     our daemons alone: a step passes when it meets its expectations
  debian   Debian's alone, to see whether the expectations are right

Debian 13 and testing have Pacemaker 3, whose wording Systole does not follow. There, the exit codes and the cluster's
configuration after each step are compared instead of the answers.

Each node has a Debian of its own with the packages installed (installed.py). The flows are tables: see flow.py for what a
step can say and flows/ for all of them. The last lines count, for each client, the steps that passed of all that were
tried. Needs root.
"""

import argparse
import os
import pathlib
import sys
import time

from tests.compatibility.clients import compare, installed
from tests.compatibility.clients import flow as flows
from tests.compatibility.clients import side as sides
from tests.harness import root


class Tally:
    """Steps of one client: passed, differing for a stated reason, failed."""

    def __init__(self):
        self.passed, self.failed, self.reasons = 0, [], []

    def line(self, client):
        tried = self.passed + len(self.failed) + len(self.reasons)
        return f"{client}: {self.passed} of {tried} steps passed, {len(self.reasons)} differ for a reason, {len(self.failed)} failed"


def judge(step, flow, answers, comparable):
    """(verdict, text): "passed", "differs" or "failed" and why. `answers` maps a side's name to its answer."""
    if step.alone:
        answers = {name: answer for name, answer in answers.items() if name == "ours"}
    for name, answer in answers.items():
        wrong = compare.unexpected(answer, step) or (None if answer.settled else "the cluster did not settle")
        if wrong:
            return "failed", f"{name}: {wrong}\n{answer.out}{answer.err}".rstrip()
    if len(answers) < 2:
        return ("differs" if step.alone else "passed"), ""
    ours, debians = (comparable(answers[name], step, flow) for name in ("ours", "debian"))
    if ours == debians:
        return "passed", ""
    return ("differs" if step.differs else "failed"), compare.difference(ours, debians)


def run_flow(client, flow, running, arguments):
    """Runs a flow on all sides and prints what is worth it; returns its Tally."""
    began = time.monotonic()
    results = sides.together(*[lambda side=side: side.run_flow(flow) for side in running])
    comparable = compare.comparable if arguments.debian == "12" else compare.outcome
    tally = Tally()
    for number, step in enumerate(flow.steps):
        answers = {side.name: answers[number] for side, answers in zip(running, results)}
        verdict, text = judge(step, flow, answers, comparable)
        if verdict == "passed":
            tally.passed += 1
        elif verdict == "differs":
            tally.reasons.append((flow.name, step.name, step.alone or step.differs))
        else:
            tally.failed.append((flow.name, step.name, text))
        if verdict == "failed" or arguments.verbose:
            print(f"--- {client.name}/{flow.name} step {number + 1}: {verdict}: {step.name}\n{text}")
        if arguments.transcript:
            write_transcript(arguments.transcript / client.name / flow.name, number, step, answers)
    print(f"{client.name}/{flow.name}: {tally.passed} of {len(flow.steps)} ({time.monotonic() - began:.0f} s) {flow.title}",
          flush=True)
    return tally


def write_transcript(folder, number, step, answers):
    folder.mkdir(parents=True, exist_ok=True)
    for name, answer in answers.items():
        (folder / f"{number + 1:03}.{name}").write_text(
            f"# {step.name}\n# exit {answer.exit}, {answer.seconds:.2f} s\n{answer.out}--- messages\n{answer.err}"
            f"--- configuration\n{answer.configuration}")


def run_client(client, chosen, roots, arguments):
    """All chosen flows of a client on labs of their own; returns its Tally."""
    parties = {"ours": client.ours, "debian": client.debian}
    names = list(parties) if arguments.against == "both" else [arguments.against]
    if client.alone:
        names = ["ours"]
    running = [sides.Side(name, parties[name], roots, arguments.prefix, arguments.debian) for name in names]
    total = Tally()
    try:
        sides.together(*[side.start for side in running])
        for flow in chosen:
            tally = run_flow(client, flow, running, arguments)
            total.passed += tally.passed
            total.failed += tally.failed
            total.reasons += tally.reasons
    finally:
        if not arguments.keep:
            for side in running:
                side.stop()
    return total


def chosen_flows(client, names):
    """The client's flows that the words of the command line pick: CLIENT, CLIENT/FLOW, or all without words."""
    return [flow for flow in client.flows if not names or client.name in names or f"{client.name}/{flow.name}" in names]


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--debian", choices=list(root.CODENAMES), default=root.host_debian(),
                        help="the nodes' release (default: this machine's); testing takes the packages for Debian 13")
    parser.add_argument("--packages", type=pathlib.Path, default="build/package", help="where this project's .deb files are")
    parser.add_argument("--work", type=pathlib.Path, default="build/roots", help="keeps the nodes' roots between runs")
    parser.add_argument("--against", choices=["ours", "debian", "both"], default="both")
    parser.add_argument("--transcript", type=pathlib.Path, metavar="DIR", help="write every answer into files below DIR")
    parser.add_argument("--prefix", default="clients", help="first part of the labs' names (default: clients)")
    parser.add_argument("--keep", action="store_true", help="leave the labs running (tests/system/cluster/labctl --lab clients-ours)")
    parser.add_argument("-v", "--verbose", action="store_true", help="print passed steps too")
    parser.add_argument("names", nargs="*", metavar="CLIENT[/FLOW]")
    arguments = parser.parse_args()
    if os.geteuid() != 0:
        sys.exit("run.py: clusters need root, for namespaces")
    packages = sorted(arguments.packages.resolve().glob("systole*.deb"))
    if not packages:
        sys.exit(f"run.py: no packages in {arguments.packages}: ./dev package builds them")
    clients = flows.load_clients(arguments.debian)
    for name in arguments.names:
        if not any(chosen_flows(client, [name]) for client in clients):
            sys.exit(f"run.py: {name} names no client or flow that is tried on Debian {arguments.debian}")
    sides.labs.unwind_on_sigterm()
    roots = installed.install(packages, clients, arguments.work.resolve(), arguments.debian)
    lines, reasons, failed, passed = [], [], 0, 0
    for client in clients:
        chosen = chosen_flows(client, arguments.names)
        if not chosen:
            continue
        if client.alone and arguments.against == "debian":
            lines.append(f"{client.name}: not tried, {client.alone}")
            continue
        tally = run_client(client, chosen, roots, arguments)
        lines.append(tally.line(client.name) + (f"; ours alone: {client.alone}" if client.alone else ""))
        reasons += [f"  {client.name}/{name}: {step}\n      {why}" for name, step, why in tally.reasons]
        failed += len(tally.failed)
        passed += tally.passed
    if reasons:
        print("Differences with a reason:", *reasons, sep="\n")
    print(*lines, sep="\n")
    return 1 if failed or not passed else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (flows.FlowError, sides.labs.LabError) as error:
        sys.exit(f"run.py: {error}")
