"""Reads the history of a lab node through `systole history`."""

import json
import re
from typing import Any

from tests.harness import lab as labs

Json = dict[str, Any]
# A busy host adds this to the summary of any incident.
STARVED = re.compile(r"; node\d is impaired: the controller is starved of processor time")


def report(node: labs.Node, *words: str) -> Json | None:
    """The JSON of `systole history WORDS...` without STARVED; None while the command fails."""
    if node.init_pid is None:
        return None
    done = node.run("systole", "history", "--limit=0", "--output-as=json", *words, check=False)
    return json.loads(STARVED.sub("", done.stdout)) if done.returncode == 0 else None


def entries(node: labs.Node, view: str, *words: str) -> list[Json]:
    """The list of one view; empty while the command fails."""
    found = report(node, view, *words)
    return list(found[view] if found else ())


def recovered(node: labs.Node, *words: str) -> list[Json]:
    """The incidents that followed a failure and had outages, once all of those have ended."""
    found = [incident for incident in entries(node, "incidents", *words) if incident["failure"] and incident["outages"]]
    return found if all(outage["end"] for incident in found for outage in incident["outages"]) else []


def now(node: labs.Node) -> str:
    """The node's time, as --since and --at take it."""
    return str(node.run("date", "-u", "+%FT%T.%3NZ").stdout.strip())
