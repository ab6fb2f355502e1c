"""A file with one line of JSON for each judged day. Several runs can add to it, also at the same time."""

import dataclasses
import json
import pathlib

from tests.faults.outcome import Outcome
from tests.faults.rows import ROWS, Day
from tests.faults.site import DEVICES, IPMI
from tests.harness import lab as labs

VERSION = 1


@dataclasses.dataclass(frozen=True)
class Result:
    """How one product got through one day."""

    product: str
    day: Day
    outcome: Outcome


def append(path: pathlib.Path, result: Result) -> None:
    """Adds a line with one write."""
    with path.open("a", encoding="utf-8") as file:
        file.write(json.dumps({"version": VERSION, **dataclasses.asdict(result)}) + "\n")


def parse(line: bytes) -> Result:
    """Raises ValueError, KeyError or TypeError if the line is not a result."""
    saved = json.loads(line)
    if saved["version"] != VERSION or saved["day"]["name"] not in ROWS or saved["day"].get("device", IPMI) not in DEVICES:
        raise ValueError("unknown version, row or device")
    day = Day(**{**saved["day"], "victims": tuple(saved["day"]["victims"])})
    return Result(saved["product"], day, Outcome(**saved["outcome"]))


def load(path: pathlib.Path) -> list[Result]:
    """The latest result of each product and day. A missing file has none."""
    latest = {}
    for number, line in enumerate(path.read_bytes().splitlines() if path.exists() else [], 1):
        try:
            if line.strip():
                result = parse(line)
                latest[result.product, result.day.label] = result
        except (ValueError, KeyError, TypeError) as error:
            raise labs.LabError(f"{path}, line {number}: not a result of version {VERSION} ({error})") from error
    return list(latest.values())
