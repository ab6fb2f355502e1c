"""Measures what a mirror costs a service, and how fast it catches up.

It compares a bare disk, DRBD as its guide tunes it, the mirror of the packages in --baseline, and this mirror on a direct cable
and on the clients' network, where it is encrypted. They take turns in each workload. All get the same link and the same disks.
The exit status is 1 if a target is missed, and 2 if a site fails.
"""

import argparse
import concurrent.futures
import contextlib
import dataclasses
import json
import os
import pathlib
import re
import statistics
import sys
import time
from collections.abc import Callable, Mapping, Sequence

from tests.bench import comparison
from tests.bench import mirror_contenders as contenders
from tests.bench.mirror_contenders import BARE, BASELINE, ENCRYPTED, GUIDE, PLAIN, POSTGRES, Contender, Hardware, SpeedSite
from tests.faults.runner import SITE_ERRORS
from tests.harness import lab as labs
from tests.harness.site import SECONDS
from tests.harness.uml import image

WORKLOADS = "synced appends/s", "random writes/s", "sequential MiB/s", "pgbench commits/s"
APPENDS, RANDOM, SEQUENTIAL, PGBENCH = WORKLOADS
RESYNC, BUSY_RESYNC, KEPT = "resync MiB/s", "resync beside appends, MiB/s", "appends beside it, % of usual"
DIRECT = "--direct=1 --ioengine=libaio"
FIO_OPTIONS = {APPENDS: "--filename=log --rw=write --bs=4k --size=1g --fallocate=none --fdatasync=1 --unlink=1",
               RANDOM: f"--filename=scatter --rw=randwrite --bs=4k --blockalign=4m --norandommap --iodepth=32 {DIRECT}",
               SEQUENTIAL: f"--filename=stream --rw=write --bs=1m --iodepth=8 {DIRECT}"}
# Above this use of a processor or of the link, a figure shows that limit, and hides differences between the contenders.
FULL = 0.85
RAMP_SECONDS = 2


@dataclasses.dataclass(frozen=True)
class Sample:
    """A figure, and how much of the test machines it has used, from 0 to 1."""

    value: float
    processor: float = 0  # the busiest core of the host, including the work of others
    link: float = 0


Samples = dict[str, dict[str, list[Sample]]]  # by figure and contender


def processor_times() -> list[tuple[int, int]]:
    """The idle and the total ticks of each core of the host."""
    rows = [list(map(int, line.split()[1:9])) for line in pathlib.Path("/proc/stat").read_text(encoding="ascii").splitlines()
            if re.match(r"cpu\d", line)]
    return [(row[3] + row[4], sum(row)) for row in rows]


class Gauge:
    """Notes the use of the test machines from its creation."""

    def __init__(self, contender: Contender, hardware: Hardware) -> None:
        self.site, self.hardware = contender.node.lab, hardware
        self.sent, self.ticks, self.began = self.sent_bytes(), processor_times(), time.monotonic()

    def sent_bytes(self) -> int:
        """What the switch has passed to the standby."""
        return int(json.loads(self.site.hub.output("ip -json -statistics link show p2"))[0]["stats64"]["tx"]["bytes"])

    def sample(self, value: float, seconds: float | None = None) -> Sample:
        """`seconds` is the time in which the workload has used the link, if that is less than the gauge's age."""
        seconds = seconds or time.monotonic() - self.began
        idle = min((new[0] - old[0]) / max(new[1] - old[1], 1) for old, new in zip(self.ticks, processor_times()))
        return Sample(value, 1 - idle, (self.sent_bytes() - self.sent) * 8 / seconds / self.hardware.link_mbit / 1e6)


def fio(contender: Contender, options: str) -> float:
    """Returns the writes for each second."""
    output = contender.node.run(f"fio --name=job --thread --directory={contender.directory} --output-format=json {options}",
                                timeout=SECONDS).stdout
    return float(json.loads(output[output.index("{"):])["jobs"][0]["write"]["iops"])


def run_workload(contender: Contender, workload: str, seconds: int, hardware: Hardware) -> Sample:
    """Runs one of WORKLOADS."""
    if workload != PGBENCH:
        gauge = Gauge(contender, hardware)
        return gauge.sample(fio(contender, f"{FIO_OPTIONS[workload]} --time_based --runtime={seconds}"), seconds)
    control = f"cd / && runuser -u postgres -- {POSTGRES}/pg_ctl -t {SECONDS} -D {contender.directory}/database -l /tmp/log"
    contender.node.run(f"{control} start", timeout=SECONDS)
    gauge = Gauge(contender, hardware)
    output = contender.node.run(f"{POSTGRES}/pgbench --username postgres --builtin simple-update --protocol prepared --no-vacuum"
                                f" --client 4 --time {seconds} postgres", timeout=SECONDS).stdout
    sample = gauge.sample(float(re.findall(r"tps = ([\d.]+)", output)[0]))
    contender.node.run(f"{control} stop", timeout=SECONDS)
    return sample


def resync_rate(contender: Contender, hardware: Hardware, meanwhile: Callable[[], object]) -> Sample:
    """MiB for each second of the resync that is running."""
    def left() -> tuple[float, float]:
        # The node's own clock leaves out the time that its shell takes.
        text = contender.node.peer.run("cat", "/proc/uptime", "/proc/drbd").stdout
        return float(text.split()[0]), int(re.findall(rf" {contender.minor}: cs:.*\n.* oos:(\d+)", text)[0]) / 1024

    began, before = left()
    gauge = Gauge(contender, hardware)
    meanwhile()
    ended, after = left()
    if contenders.DISK_MIB - after > contenders.FILLED_MIB:
        raise labs.LabError(f"the resync of {contender.name} has reached the empty part of the disk; use fewer --seconds")
    return gauge.sample((before - after) / (ended - began))


def run_resync(contender: Contender, seconds: int, hardware: Hardware) -> dict[str, Sample]:
    """Copies the disk, first alone and then beside synced appends. The resync stays paused afterwards."""
    usual = run_workload(contender, APPENDS, seconds, hardware).value
    contender.node.peer.run(f"drbdsetup invalidate {contender.minor}")
    labs.wait_until(lambda: contender.node.copies()[contender.minor or 0].connection == "SyncSource", SECONDS,
                    "the resync begins", 0.2)
    time.sleep(RAMP_SECONDS)
    idle = resync_rate(contender, hardware, lambda: time.sleep(seconds))
    appends: list[float] = []
    # This includes the seconds in which a mirror notices the service.
    busy = resync_rate(contender, hardware, lambda: appends.append(run_workload(contender, APPENDS, 8 * seconds, hardware).value))
    contender.node.run(f"drbdsetup pause-sync {contender.minor}")
    return {RESYNC: idle, BUSY_RESYNC: busy, KEPT: dataclasses.replace(busy, value=100 * appends[0] / usual)}


def measure(entrants: Sequence[Contender], args: argparse.Namespace, hardware: Hardware) -> Samples:
    """Every other run has the reverse order, so that a slow drift of the host favours nobody."""
    samples: Samples = {}

    def note(figure: str, contender: Contender, sample: Sample) -> None:
        samples.setdefault(figure, {}).setdefault(contender.name, []).append(sample)
        print(f"{figure}, {contender.name}: {sample.value:.1f} (processor {sample.processor:.0%}, link {sample.link:.0%})",
              flush=True)

    for workload in WORKLOADS:
        for contender in entrants if workload == RANDOM else ():
            # One write to each extent fills the activity log, as hours of use would.
            fio(contender, f"--filename=scatter --rw=write:4092k --bs=4k --number_ios={contenders.SCATTER_GIB * 256}"
                           f" --iodepth=64 {DIRECT}")
        for run in range(args.runs):
            for contender in entrants[::-1] if run % 2 else entrants:
                note(workload, contender, run_workload(contender, workload, args.seconds, hardware))
    for contender in entrants:
        for figure, sample in run_resync(contender, args.seconds, hardware).items() if contender.name != BARE else ():
            note(figure, contender, sample)
    return samples


def medians(samples: Samples) -> dict[str, dict[str, float]]:
    """By figure and contender."""
    return {figure: {name: statistics.median(each.value for each in runs) for name, runs in by_name.items()}
            for figure, by_name in samples.items()}


def limit_of(runs: Sequence[Sample]) -> str:
    """The mark of a figure that the test machines limit."""
    if statistics.median(each.link for each in runs) >= FULL:
        return "L"
    return "P" if statistics.median(each.processor for each in runs) >= FULL else " "


def table(samples: Samples) -> str:
    """The medians, with their marks."""
    names = [name for name in contenders.NAMES if name in samples[APPENDS]]
    lines = [" " * 30 + "".join(f"{name:>12}  " for name in names)]
    for figure, values in medians(samples).items():
        cells = {name: f"{value:12.1f} {limit_of(samples[figure][name])}" for name, value in values.items()}
        lines.append(f"{figure:30}" + "".join(cells.get(name, " " * 14) for name in names))
    return "\n".join(line.rstrip() for line in [
        *lines, "", "L: the link was full, so that the figure cannot be higher.",
        "P: a processor of the host was full. The figure shows what user-mode Linux costs, or that the host is busy."])


def verdicts(values: Mapping[str, Mapping[str, float]]) -> list[tuple[str, float, float]]:
    """Each ratio with its name and its lowest acceptable value. A ratio without a target has 0."""
    def ratios(figures: Sequence[str], name: str, other: str, target: float) -> list[tuple[str, float, float]]:
        return [(f"{figure}: {name} over {other}", values[figure][name] / values[figure][other], target)
                for figure in figures if name in values[figure] and values[figure].get(other)]

    rates = (*WORKLOADS, RESYNC, BUSY_RESYNC)
    return [*ratios(rates, PLAIN, GUIDE, 0.9), *ratios([BUSY_RESYNC], PLAIN, BASELINE, 3),
            (f"part of its rate that the service keeps: {PLAIN}", values[KEPT][PLAIN] / 100, 0.5),
            *ratios(rates, ENCRYPTED, PLAIN, 0)]


def set_up(stack: contextlib.ExitStack, args: argparse.Namespace, hardware: Hardware) -> list[Contender]:
    """Makes up to three sites at once. Tuned DRBD and the bare disk share the machines of the plain mirror."""
    work = args.work.resolve()

    def with_packages(folder: pathlib.Path, name: str) -> image.Image:
        return image.install(sorted(folder.resolve().glob("systole*.deb")), work, contenders.KIND, name)

    def fill(site: SpeedSite, name: str) -> list[Contender]:
        site.set_up_machines(hardware, ("own.img", "second.img") if name == PLAIN else ("own.img",))
        made = [site.add_mirror(name, hardware, has_cable=name != ENCRYPTED)]
        if name == PLAIN:
            made += [site.add_guide(hardware), site.add_bare_disk(hardware)]
        for contender in made:
            contender.prepare()
        return made

    ours = image.base(work, contenders.KIND) if args.stage else with_packages(args.packages, "ours")
    sites = {name: stack.enter_context(contenders.new_site(name, ours, args.stage))
             for name in ((PLAIN,) if args.no_encryption else (PLAIN, ENCRYPTED))}
    if args.baseline:
        sites[BASELINE] = stack.enter_context(contenders.new_site(BASELINE, with_packages(args.baseline, BASELINE), None))
    with concurrent.futures.ThreadPoolExecutor() as pool:
        entrants = [contender for made in pool.map(fill, sites.values(), sites) for contender in made]
    return sorted(entrants, key=lambda contender: contenders.NAMES.index(contender.name))


def parse_arguments() -> argparse.Namespace:
    """Parses the command line, and exits if it is wrong."""
    parser = argparse.ArgumentParser("./dev bench mirror", description=__doc__, allow_abbrev=False)
    add = parser.add_argument
    add("--baseline", type=pathlib.Path, metavar="DIR", help="also measure the mirror of the packages in this folder")
    add("--no-encryption", action="store_true", help="leave out the encrypted mirror")
    add("--runs", type=int, default=3, help="of each workload; a resync runs once (default: 3)")
    add("--seconds", type=int, default=3, help="of one run; a resync beside the service gets eight times as long (default: 3)")
    add("--link", type=int, default=1000, metavar="MBIT", help="the speed of the link; lower it on a slow host (default: 1000)")
    add("--write-delay", type=int, default=0, metavar="MS",
        help="each write takes this much longer, in steps of 10, as on a rotating disk (default: 0)")
    add("--packages", type=pathlib.Path, default="build/package", metavar="DIR", help="measure these packages, and build none")
    add("--stage", type=comparison.installed_tree, metavar="DIR", help="measure this installed tree instead of packages")
    add("--work", type=pathlib.Path, default="build/roots", metavar="DIR", help="keeps the disks (default: build/roots)")
    args = parser.parse_args()
    if min(args.runs, args.seconds, args.link) < 1 or args.write_delay < 0:
        parser.error("--runs, --seconds and --link must be positive, and --write-delay must not be negative")
    for folder in filter(None, (args.baseline, None if args.stage else args.packages)):
        if not any(folder.glob("systole*.deb")):
            parser.error(f"no packages in {folder}")
    if os.geteuid() != 0:
        parser.error("the benchmark needs root, for namespaces")
    return args


def main() -> int:
    """Prints the figures and returns the exit status."""
    args = parse_arguments()
    hardware = Hardware(args.link, args.write_delay)
    began = time.monotonic()
    with contextlib.ExitStack() as stack:
        entrants = set_up(stack, args, hardware)
        print(f"The set-up took {time.monotonic() - began:.0f} s.", flush=True)
        samples = measure(entrants, args, hardware)
    print(f"\n{table(samples)}\n")
    results = verdicts(medians(samples))
    for name, ratio, target in results:
        print(f"{name:56}{ratio:6.2f}" + (f"   at least {target}{': MISSED' if ratio < target else ''}" if target else ""))
    print(f"\nThe run took {time.monotonic() - began:.0f} s, and ended at a load of {os.getloadavg()[0]:.1f}.")
    return int(any(ratio < target for _, ratio, target in results))


if __name__ == "__main__":
    try:
        sys.exit(main())
    except SITE_ERRORS as error:
        print(f"bench mirror: {error}", file=sys.stderr)
        sys.exit(2)
