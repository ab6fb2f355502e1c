"""Measures the processor time of `systole status` as a whole process, on saved clusters in which 1,000 resources run.

The exit status is 1 if a median is more than 1.5 times that of the baseline.
"""

import argparse
import os
import pathlib
import resource
import statistics
import subprocess
import sys
import tempfile

from tests.bench import comparison, shapes

RESOURCES, MOST_RATIO = 1000, 1.5


def groups(size: int) -> str:
    """All resources, in groups of this size."""
    lines = shapes.primitives(RESOURCES).splitlines()
    return "".join(f'<group id="g{i}">{"".join(lines[i:i + size])}</group>' for i in range(0, RESOURCES, size))


def pairs() -> str:
    """Constraints that make every second resource run with and after the one before it."""
    return "".join(f'<rsc_colocation id="with{i}" rsc="r{i}" with-rsc="r{i - 1}" score="INFINITY"/>'
                   f'<rsc_order id="after{i}" first="r{i - 1}" then="r{i}"/>' for i in range(1, RESOURCES, 2))


CLUSTERS = {
    "3 nodes, single resources": shapes.cluster(shapes.primitives(RESOURCES)),
    "3 nodes, groups of four": shapes.cluster(groups(4)),
    "3 nodes, pairs with constraints": shapes.cluster(shapes.primitives(RESOURCES), pairs()),
    "16 nodes, pairs with constraints": shapes.cluster(shapes.primitives(RESOURCES), pairs(), nodes=16),
}


def run(stage: pathlib.Path, program: str, *words: str) -> float:
    """Returns the processor time of an installed program, which may report a degraded cluster."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run([stage / "usr/sbin" / program, *words], capture_output=True, text=True, check=False,
                          env={**os.environ, "PCMK_schema_directory": str(stage / "usr/share/pacemaker")})
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    if done.returncode not in (0, 1) or done.stderr:
        sys.exit(f"status.py: {program} failed: {done.stderr}")
    return after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime


def main() -> int:
    """Returns the exit status."""
    parser = argparse.ArgumentParser(prog="python3 -m tests.bench.status", description=__doc__)
    comparison.add_stage_options(parser)
    parser.add_argument("--runs", type=int, default=15)
    args = parser.parse_args()
    stages, kept = comparison.stages(args), True
    with tempfile.TemporaryDirectory() as folder:
        cib = pathlib.Path(folder, "cib.xml")
        for title, text in CLUSTERS.items():
            cib.write_text(text, encoding="utf-8")
            run(args.stage, "crm_simulate", "-Q", "-S", "-x", str(cib), "-O", str(cib))
            runs = [{name: run(stage, "systole", "status", "-x", str(cib)) for name, stage in stages.items()}
                    for _ in range(args.runs)]
            times = {name: [each[name] for each in runs] for name in stages}
            medians = [statistics.median(each) for each in times.values()]
            kept &= comparison.show(title, comparison.milliseconds(times), medians[0] > MOST_RATIO * medians[-1])
    return 0 if kept else 1


if __name__ == "__main__":
    sys.exit(main())
