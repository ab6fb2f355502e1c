"""Measures systole plan as a whole process on 16 nodes that run 500 resources. The exit status is 1 if a median misses 0.5 s.

usage: python3 -m tests.bench.plan --stage DIR [--runs N]
"""

import argparse
import os
import pathlib
import subprocess
import sys
import tempfile
import time
import xml.etree.ElementTree as ET

from tests.bench import failover
from tests.harness import lab as labs

LIMIT_SECONDS = 0.5
INTERRUPTIONS = 3


def with_parameter(cib, count):
    """The configuration in which the last `count` primitives have one more parameter, which restarts them."""
    configuration = ET.fromstring(cib).find("configuration")
    for primitive in list(configuration.iter("primitive"))[-count:]:
        name = f"{primitive.get('id')}-benchmark"
        parameters = ET.SubElement(primitive, "instance_attributes", id=name)
        ET.SubElement(parameters, "nvpair", id=f"{name}-port", name="port", value="81")
    return ET.tostring(configuration)


def measure(args, folder, words):
    """The seconds of each run."""
    environment = {**os.environ, "PCMK_schema_directory": str(args.stage / "usr/share/pacemaker")}
    times = []
    for _ in range(args.runs):
        begin = time.monotonic()
        done = subprocess.run([args.stage / "usr/sbin/systole", "plan", "-x", "cib.xml", *words], cwd=folder, env=environment,
                              stdout=subprocess.DEVNULL, check=False)
        times.append(time.monotonic() - begin)
        if done.returncode != INTERRUPTIONS:
            raise labs.LabError(f"systole plan {' '.join(words)} exited with {done.returncode} instead of {INTERRUPTIONS}")
    return times


def main():
    """Runs the cases."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--stage", type=lambda text: pathlib.Path(text).resolve(), required=True)
    parser.add_argument("--writer", default="build/release/bin/policy_bench_cluster")
    parser.add_argument("--runs", type=int, default=5)
    args = parser.parse_args()
    cib = labs.run(args.writer, 16, 500, "running").stdout
    cases = {"one resource restarts": ["one.xml"], "all resources restart": ["all.xml"],
             "a node goes into standby": ["--standby", ET.fromstring(cib).find("configuration/nodes/node").get("uname")]}
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        (folder / "cib.xml").write_text(cib)
        (folder / "one.xml").write_bytes(with_parameter(cib, 1))
        (folder / "all.xml").write_bytes(with_parameter(cib, sys.maxsize))
        results = [failover.show_limit(f"plan, 16 x 500, {case}", {failover.SYSTOLE: measure(args, folder, words)}, LIMIT_SECONDS)
                   for case, words in cases.items()]
    return 0 if all(results) else 1


if __name__ == "__main__":
    sys.exit(main())
