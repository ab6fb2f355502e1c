"""Compares what our crm_simulate and Debian's stop, demote and fence after one everyday change.

usage: differential.py --build DIR [--cases N] [--seed N] [--oracle PROGRAM] [--keep FOLDER]

policy_changes writes random clusters that have settled and then had one change. Both programs plan
for each of them. A difference must be of a kind that doc/admin/pacemaker.md lists under "Plans of
later releases"; otherwise the test fails. Without Debian's program it exits with 77 (skipped).
With --keep, the inputs and Debian's answers stay in FOLDER, and later runs reuse those answers.
"""

import argparse
import collections
import hashlib
import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import xml.etree.ElementTree as ET
from dataclasses import dataclass

SKIPPED = 77


def disruptions(program, cib, environment):
    """The (operation, resource, node) of each stop, demotion and fencing; None if the program fails."""
    with tempfile.NamedTemporaryFile() as graph:
        done = subprocess.run([program, "-x", cib, "-Q", "-G", graph.name], env=environment, capture_output=True, check=False)
        if done.returncode != 0:
            return None
        actions = ET.parse(graph.name).findall("synapse/action_set/*")
    found = set()
    for action in actions:
        operation, node = action.get("operation"), action.get("on_node")
        if operation == "stonith":
            found.add(("fence " + action.find("attributes").get("CRM_meta_stonith_action"), "", node))
        elif action.tag == "rsc_op" and operation in ("stop", "demote"):
            found.add((operation, action.find("primitive").get("id"), node))
    return found


def oracle_disruptions(oracle, cib):
    """The same for Debian's program, whose answer is saved beside the input."""
    saved = cib.with_name(hashlib.sha256(cib.read_bytes()).hexdigest() + ".json")
    if not saved.exists():
        found = disruptions(oracle, cib, {})  # no variable may point it to our schemas
        saved.write_text(json.dumps(None if found is None else sorted(found)))
    found = json.loads(saved.read_text())
    return None if found is None else set(map(tuple, found))


@dataclass
class Difference:
    """What only one of the two programs disrupts in a case."""
    change: str
    configuration: ET.Element
    only_ours: set
    only_debians: set
    debians_before: set  # what Debian's program disrupts in the settled cluster, without the change

    def is_instance(self, resource):
        """Whether the resource belongs to a clone or a bundle."""
        name = re.sub(r":\d+$", "", resource)
        return (self.configuration.find(f"resources/clone//primitive[@id='{name}']") is not None
                or any(name.startswith(bundle.get("id") + "-") for bundle in self.configuration.iter("bundle")))

    def follows_bundle(self, resource):
        """Whether an order names both a bundle and the resource or its group."""
        names = {resource, *(group.get("id") for group in self.configuration.findall(f".//group/primitive[@id='{resource}']/.."))}
        bundles = {bundle.get("id") for bundle in self.configuration.iter("bundle")}
        orders = ({order.get("first"), order.get("then"), *(member.get("id") for member in order.iter("resource_ref"))}
                  for order in self.configuration.iter("rsc_order"))
        return any(named & names and named & bundles for named in orders)

    def kind(self):
        """The documented kind of this difference, or None."""
        both = self.only_ours | self.only_debians
        if self.change == "removal: vm" and both == {("fence reboot", "", "guest")} and not self.only_ours:
            return "a removed guest node that never ran is not fenced"
        if any(operation.startswith("fence") for operation, _, _ in both):
            return None
        if not self.only_ours and self.only_debians <= self.debians_before:
            return "2.1.5 disrupts the same resources without the change"
        if (not self.only_ours and self.change.startswith(("failure", "lost node"))
                and all(self.follows_bundle(resource) for _, resource, _ in both)):
            return "2.1.5 restarts a resource that is ordered after a recovered bundle"
        if len(self.only_ours) <= len(self.only_debians) and all(self.is_instance(resource) for _, resource, _ in both):
            return "another instance moves" if self.only_ours else "2.1.5 moves or demotes more instances"
        return None


def without_influence_on_clones(configuration):
    """Keeps dependents from influencing a clone through a finite positive colocation."""
    clones = {clone.get("id") for clone in configuration.iter("clone")}
    for colocation in configuration.iter("rsc_colocation"):
        if colocation.get("with-rsc") in clones and colocation.get("score", "").isdigit():
            colocation.set("influence", "false")


def with_least_stickiness(configuration):
    """Gives a stickiness of 1 to primitives outside of clones and bundles that have none at all."""
    if configuration.find("rsc_defaults//nvpair[@name='resource-stickiness']") is not None:
        return
    for resource in configuration.findall("resources/primitive") + configuration.findall("resources/group"):
        if resource.find(".//nvpair[@name='resource-stickiness']") is None:
            name = resource.get("id") + "-control"
            ET.SubElement(ET.SubElement(resource, "meta_attributes", id=name), "nvpair",
                          id=name + "-stickiness", name="resource-stickiness", value="1")


def kind_by_control(args, cib, difference, ours, debians):
    """Tests a suspected cause: without it, the program that disrupts more must give the other one's plan."""
    def control(edit):
        tree = ET.parse(cib)
        edit(tree.find("configuration"))
        path = cib.with_name(cib.stem + "-control.xml")
        tree.write(path)
        return path

    if not difference.change.startswith("edit: score"):
        return None
    if not difference.only_ours and oracle_disruptions(args.oracle, control(with_least_stickiness)) == ours:
        return "2.1.5 moves a resource without stickiness between equal nodes"
    if (not difference.only_debians and all(difference.is_instance(resource) for _, resource, _ in difference.only_ours)
            and our_disruptions(args, control(without_influence_on_clones)) == debians):
        return "a dependent with a finite score moves a clone instance"
    return None


def our_disruptions(args, cib):
    """What our program disrupts, with the schemas of its build."""
    environment = {**os.environ, "PCMK_schema_directory": str(args.build.resolve() / "schemas")}
    return disruptions(args.build / "bin/crm_simulate", cib, environment)


def compare(args, folder, seed, change):
    """Returns the kind of the result, and prints the case if nothing explains it."""
    cib = folder / f"{seed}.xml"
    ours = our_disruptions(args, cib)
    if ours is None:
        sys.exit(f"seed {seed}: our crm_simulate failed")
    debians = oracle_disruptions(args.oracle, cib)
    if debians is None:
        return "2.1.5 makes no plan"
    if ours == debians:
        return "equal"
    before = oracle_disruptions(args.oracle, folder / f"{seed}-before.xml") or set()
    difference = Difference(change, ET.parse(cib).find("configuration"), ours - debians, debians - ours, before)
    kind = difference.kind() or kind_by_control(args, cib, difference, ours, debians)
    if kind is None:
        print(f"seed {seed} ({change}): only ours {sorted(ours - debians)}, only Debian's {sorted(debians - ours)}", flush=True)
    return kind or "unexplained"


def main():
    """Returns the exit status."""
    parser = argparse.ArgumentParser()
    parser.add_argument("--build", required=True, type=pathlib.Path)
    parser.add_argument("--cases", type=int, default=100)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--oracle", default="/usr/sbin/crm_simulate")
    parser.add_argument("--keep", type=pathlib.Path)
    args = parser.parse_args()
    if not os.access(args.oracle, os.X_OK):
        print(f"skipped: {args.oracle} is not installed")
        return SKIPPED
    with tempfile.TemporaryDirectory() as temporary:
        folder = args.keep or pathlib.Path(temporary)
        folder.mkdir(parents=True, exist_ok=True)
        cases = subprocess.run([args.build / "bin/policy_changes", folder, str(args.seed), str(args.cases)],
                               stdout=subprocess.PIPE, text=True, check=True).stdout.splitlines()
        kinds = collections.Counter(compare(args, folder, *case.split(" ", 1)) for case in cases)
    for kind, count in kinds.most_common():
        print(f"{count:6} {kind}")
    # An oracle that mostly fails would let everything pass.
    return 1 if kinds["unexplained"] or kinds["2.1.5 makes no plan"] > 1 + args.cases // 100 else 0


if __name__ == "__main__":
    sys.exit(main())
