"""Makes the machines of the month, runs it, and prints the verdict."""

import argparse
import pathlib
import signal
import subprocess
from collections.abc import Sequence

from tests.harness import lab as labs
from tests.harness import root as roots
from tests.system.standby.layers import stage_layer
from tests.system.standby.month import layers, sites, steps, verdicts
from tests.system.standby.month.judge import Judge
from tests.system.standby.site import say

STEPS = [each.name for each in steps.MONTH]


def folder_name(arguments: argparse.Namespace) -> str:
    """Each kind of machine has its own, so that both can run at once."""
    return "month-mirror" if arguments.mirror else "month"


def run(arguments: argparse.Namespace, folder: pathlib.Path, packages: Sequence[pathlib.Path]) -> int:
    """Returns the exit status."""
    below = [stage_layer(folder / "stage", arguments.stage),
             *layers.with_product(roots.work_folder(folder.parent, "12"), packages, arguments.mirror)]
    chosen = [each for each in steps.MONTH if each.name in arguments.steps]
    with (sites.with_mirrors if arguments.mirror else sites.with_shared_folders)(folder, below) as office:
        judge, status = Judge(office, arguments.patience), 0
        try:
            judge.run(chosen)
        except (labs.LabError, subprocess.TimeoutExpired) as error:
            say(f"ERROR: {error}")
            status = 2
        missed = verdicts.missed_targets(judge.outcomes, len(judge.outcomes) > len(STEPS))
        print(verdicts.table(judge.outcomes))
        print("\n".join(f"MISSED: {each}" for each in missed) or "No finished step has missed a target.", flush=True)
        if arguments.keep:
            say(f"The machines run until Ctrl-C. Try: {folder}/node1 'systole status'")
            signal.pause()
        return status or int(bool(missed))
