"""Restarts single containers, and decides when the whole project has failed."""

import contextlib
import dataclasses
import json
import time
from collections.abc import Callable
from typing import Optional

from _compose.containers import RUN_FILE, Container, Failure, Json, run, seconds_left
from _compose.hooks import Hooks

RESTARTS = RUN_FILE.with_suffix(".restarts-1")
MOST_RESTARTS = 2
CALM_SECONDS = 300
# Docker also takes a container that has run for this long as started successfully.
SHORTEST_RUN_SECONDS = 10

# For each service, what Project.expectations() returns.
Expected = dict[str, Json]


@dataclasses.dataclass
class Fault:
    """A container that is missing, has ended or is unhealthy."""

    service: str
    reason: str
    container: Optional[Container] = None
    is_by_design: bool = False  # it has ended well, and its restart policy asks for the next run


def is_essential(service: Json) -> bool:
    """A project that release 0.5 has started has no such key."""
    return bool(service.get("essential", True))


def find_faults(containers: list[Container], expected: Expected) -> list[Fault]:
    """The faults of all services, in the order of the file."""
    faults = []
    for name, service in expected.items():
        own = [each for each in containers if each.label("service") == name and each.label("oneoff") != "True"]
        if len(own) < service["count"]:
            faults.append(Fault(name, f"a container of the service {name} is missing"))
        for each in own:
            status = each.state["ExitCode"]
            if each.has_health("unhealthy"):
                faults.append(Fault(name, f"the container {each.name} is unhealthy", each))
            elif not each.is_running and service["count"] and (status != 0 or not service["may_end"]):
                is_by_design = (status == 0 and service.get("repeats", service["retries"]) and each.has_run()
                                and (not is_essential(service) or each.run_seconds() >= SHORTEST_RUN_SECONDS))
                faults.append(Fault(name, f"the container {each.name} has ended with status {status}", each, is_by_design))
    return faults


def fatal_reason(faults: list[Fault], expected: Expected) -> str:
    """Why the project cannot serve with these faults, or an empty string. Without essential services, any working one counts."""
    reasons = {each.service: each.reason for each in faults if not each.is_by_design}
    essential = [name for name, service in expected.items() if is_essential(service)]
    if not essential and all(name in reasons for name, service in expected.items() if service["count"]):
        return next(iter(reasons.values()), "")
    return next((reasons[name] for name in essential if name in reasons), "")


def restart(fault: Fault, create: Callable[[str], None], hooks: Hooks) -> None:
    """Touches no other container. `create` creates and starts the missing containers of a service."""
    if fault.container is None:
        create(fault.service)
    else:
        if fault.container.is_running:
            hooks.run("pre_stop", fault.container, 0.7)
        grace = min(fault.container.grace_seconds, int(seconds_left(0.5)))
        run("docker", "restart", "-t", str(grace), fault.container.hash, seconds=seconds_left(0.1))
        hooks.run("post_start", fault.container, 0.1)


def recent_restarts(containers: list[Container], faults: list[Fault]) -> dict[str, Json]:
    """For each service that has failed lately: how often, and when and why it did so last."""
    stored: dict[str, Json] = {}
    with contextlib.suppress(OSError, ValueError):
        stored = json.loads(RESTARTS.read_bytes())
    unproven = {each.label("service") for each in containers if each.has_health("starting")}
    unproven |= {each.service for each in faults if not each.is_by_design}
    return {name: entry for name, entry in stored.items() if name in unproven or time.monotonic() - entry["time"] < CALM_SECONDS}


def supervise(containers: list[Container], faults: list[Fault], expected: Expected, create: Callable[[str], None],
              hooks: Hooks) -> str:
    """Restarts the faulty containers. Returns a lasting fault that the project can live with, and raises any other."""
    history = recent_restarts(containers, faults)
    failed = {each.service: each.reason for each in faults if not each.is_by_design}
    for name, reason in failed.items():
        history[name] = {"count": history.get(name, {}).get("count", 0) + 1, "time": time.monotonic(), "reason": reason}
    given_up = {name for name, entry in history.items() if entry["count"] > MOST_RESTARTS}
    lasting = [each for each in faults if each.service in given_up and not each.is_by_design]
    with contextlib.suppress(OSError):
        if history or RESTARTS.exists():
            RESTARTS.write_text(json.dumps(history), encoding="utf-8")
    if reason := fatal_reason(lasting, expected):
        raise Failure(reason)
    for each in faults:
        # Docker would go on restarting a container that ends, but it never restarts an unhealthy one.
        if each in lasting and not (each.container and not each.container.is_running and expected[each.service]["retries"]):
            continue
        try:
            restart(each, create, hooks)
        except Failure as failure:
            lasting.insert(0, Fault(each.service, f"{each.reason}, and {failure}"))
    if reason := fatal_reason(lasting, expected):
        raise Failure(reason)
    # A container that keeps crashing also runs in between, and the report must not come and go with it.
    return next(iter([each.reason for each in lasting] + [history[name]["reason"] for name in sorted(given_up)]), "")
