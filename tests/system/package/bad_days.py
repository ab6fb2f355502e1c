"""The tutorial's cluster in the faults in which two nodes can harm each other. The days are those of `./dev bench days`."""

from tests.faults import report, runner
from tests.faults.managers import Systole
from tests.faults.results import Result
from tests.faults.rows import draw
from tests.system.package import scenarios

JOBS = 3
# The service is on node1 with an even seed, and on node2 with an odd one.
DAYS = [
    # Both nodes reach the devices again at the same moment, and a slow power-off gives both the time to fence.
    *(draw("switch-restart", seed, length=(seconds, seconds), power_off=(5, 5)) for seed, seconds in enumerate((9, 15, 30))),
    *(draw(name, seed) for name in ("idle-cable", "serving-cable") for seed in range(2)),
    *(draw("split", seed, power_off=(8, 8)) for seed in range(2)),
    *(draw("pause-both", seed, length=(8, 8)) for seed in range(3)),
]


def is_right(result: Result) -> bool:
    """Whether the right node has survived and serves."""
    day, outcome = result.day, result.outcome
    if outcome.needs_person or outcome.two_holders:
        return False
    has_stayed = outcome.moved_after is None and day.serving not in outcome.fenced_alive
    return {"switch-restart": not outcome.fenced_alive,
            "idle-cable": has_stayed and not outcome.lost,
            "serving-cable": outcome.served_by != day.serving and outcome.fenced_alive == [day.serving],
            "split": has_stayed and len(outcome.fenced_alive) == 1,
            "pause-both": has_stayed and not outcome.fenced_alive}[day.name]


def survive(lab: scenarios.Lab) -> None:
    """Runs all days before it reports the wrong ones."""
    results, errors = runner.run_days(lab.work, lab.packages, [(Systole(), DAYS)], JOBS)
    wrong = errors + [report.line(result) for result in results if not is_right(result)]
    assert not wrong, "\n".join([f"these days went wrong, see {lab.work / runner.LOGS}:", *wrong])
    scenarios.expect(len(results), len(DAYS), "the days that were judged")
