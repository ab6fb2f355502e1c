"""Finds, describes and signals the containers of the project, also while Docker does not answer."""

import contextlib
import datetime
import hashlib
import json
import os
import re
import signal
import subprocess
import time
from collections.abc import Iterator
from pathlib import Path
from typing import Any, Optional

ERROR = 1
FILE = Path(os.environ.get("OCF_RESKEY_file", ""))
TIMEOUT = int(os.environ.get("OCF_RESKEY_CRM_meta_timeout", "120000")) / 1000
DEADLINE = time.monotonic() + TIMEOUT
QUERY_SECONDS = min(10, TIMEOUT / 8)
RUN_FILE = Path(os.environ.get("HA_RSCTMP", "/run/resource-agents"),
                f"systole-compose-{hashlib.sha256(bytes(FILE)).hexdigest()[:16]}")
KNOWN = RUN_FILE.with_suffix(".containers-1")
Json = dict[str, Any]


class Failure(Exception):
    """Ends an action with a reason and an OCF exit code."""

    def __init__(self, reason: str, code: int = ERROR) -> None:
        super().__init__(reason)
        self.code = code


def run(*command: str, seconds: float = QUERY_SECONDS, folder: Optional[Path] = None) -> str:
    """Returns the output of a command that succeeds in time."""
    try:
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, encoding="utf-8", errors="replace",
                              check=False, timeout=seconds, cwd=folder, env={**os.environ, "PWD": str(folder or "/")})
    except subprocess.TimeoutExpired as error:
        raise Failure(f"{command[0]} did not finish in time") from error
    except OSError as error:
        raise Failure(f"cannot run {command[0]}: {error.strerror}") from error
    if done.returncode:
        raise Failure(f"{command[0]} failed: {' '.join(done.stderr.strip().splitlines()[-2:])}")
    return done.stdout


def seconds_left(reserve: float) -> float:
    """The time until only the fraction `reserve` of the action's timeout remains."""
    return max(0, DEADLINE - TIMEOUT * reserve - time.monotonic())


class Container:
    """A container as `docker inspect` or Docker's own files describe it."""

    def __init__(self, data: Json) -> None:
        self.hash: str = data.get("Id") or data["ID"]
        self.name: str = data["Name"].lstrip("/")
        self.config: Json = data["Config"]
        self.state: Json = data["State"]
        self.is_running: bool = self.state["Running"]
        self.mounts: list[Json] = data.get("Mounts") or []
        policy = data.get("HostConfig", {}).get("RestartPolicy", {})
        retries = policy.get("MaximumRetryCount")
        self.policy: str = (policy.get("Name") or "no") + (f":{retries}" if retries else "")

    @property
    def grace_seconds(self) -> int:
        """How long a stop waits before it kills."""
        return int(self.config.get("StopTimeout") or 10)

    def check_interval(self) -> float:
        """The seconds until its first health check, and between the later ones."""
        return float((self.config.get("Healthcheck") or {}).get("Interval") or 30e9) / 1e9

    def has_run(self) -> bool:
        """False if it has only been created. Its exit code is then 0 too."""
        return not self.state["StartedAt"].startswith("0001-")

    def run_seconds(self) -> float:
        """The length of its last run, once that has ended."""
        start, end = (datetime.datetime.fromisoformat(self.state[key][:19]) for key in ("StartedAt", "FinishedAt"))
        return (end - start).total_seconds()

    def up_seconds(self) -> float:
        """The time since its last start."""
        start = datetime.datetime.fromisoformat(self.state["StartedAt"][:19] + "+00:00")
        return time.time() - start.timestamp()

    def has_health(self, status: str) -> bool:
        """Whether it runs, and its health check has this status."""
        return self.is_running and (self.state.get("Health") or {}).get("Status") == status

    def label(self, name: str) -> str:
        """One of the labels that Compose sets."""
        return str((self.config.get("Labels") or {}).get(f"com.docker.compose.{name}", ""))

    def files(self) -> list[Path]:
        """The Compose files that created it. Version 1 records them relative to a directory that it does not record."""
        paths = [Path(name) for name in self.label("project.config_files").split(",") if name]
        return [(path if path.is_absolute() else Path(self.label("project.working_dir"), path.name)).resolve() for path in paths]

    def belongs_to(self, file: Path) -> bool:
        """Whether `file` is the main file of its project."""
        return self.files()[:1] == [file.resolve()]

    def is_own(self) -> bool:
        """A deployment may switch a link in the file's path, so a container that was ours stays ours."""
        return self.belongs_to(FILE) or (KNOWN.exists() and self.hash in KNOWN.read_text(encoding="utf-8").split())


def data_folder() -> Path:
    """Docker's data-root, found without the daemon."""
    options = ""
    with contextlib.suppress(OSError, ValueError, KeyError):
        return Path(json.loads(Path("/etc/docker/daemon.json").read_bytes())["data-root"])
    with contextlib.suppress(Failure, OSError):
        options = run("systemctl", "show", "--property=ExecStart,Environment", "docker.service")
        options += Path("/etc/default/docker").read_text(encoding="utf-8")
    found = re.search(r"""^[^#\n]*--data-root[= ]([^\s"']+)""", options, re.M)
    return Path(found[1] if found else "/var/lib/docker")


def stored_containers(folder: Path) -> Iterator[Container]:
    """All containers in Docker's files. Docker also ignores a file that it cannot parse."""
    for path in folder.glob("containers/*/config.v2.json"):
        with contextlib.suppress(FileNotFoundError, ValueError):
            yield Container(json.loads(path.read_bytes()))


def control_groups() -> dict[int, str]:
    """The control groups of each living process. Those of a container contain its id."""
    groups = {}
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            status = Path("/proc", pid, "status").read_bytes()
            if b"\nState:\tZ" not in status or b"\nThreads:\t1\n" not in status:
                groups[int(pid)] = os.fsdecode(Path("/proc", pid, "cgroup").read_bytes())
    return groups


def containers_without_engine() -> list[Container]:
    """All containers, with the state that their processes show."""
    folder, groups = data_folder(), control_groups()
    found, text = list(stored_containers(folder)), "".join(set(groups.values()))
    for unknown in set(re.findall(r"docker[-/]([0-9a-f]{64})", text)) - {each.hash for each in found}:
        if not found and unknown not in groups[os.getpid()]:
            raise Failure(f"Docker does not answer, and its running container {unknown[:12]} is not in {folder}")
    for each in found:
        if each.is_running and each.hash not in text:
            each.state["ExitCode"] = "unknown"
        each.is_running = each.hash in text
    return found


def all_containers() -> list[Container]:
    """The containers of all projects."""
    try:
        ids = run("docker", "ps", "--all", "--quiet", "--filter", "label=com.docker.compose.project").split()
        return [Container(each) for each in json.loads(run("docker", "container", "inspect", *ids))] if ids else []
    except Failure:
        return containers_without_engine()


def own_containers() -> list[Container]:
    """The project's containers, in the order in which they were started."""
    own = sorted(filter(Container.is_own, all_containers()), key=lambda each: str(each.state["StartedAt"]))
    if own:
        with contextlib.suppress(OSError):
            draft = KNOWN.with_suffix(f".{os.getpid()}")
            draft.write_text("\n".join(each.hash for each in own), encoding="utf-8")
            draft.replace(KNOWN)
    return own


def remove_policies(containers: list[Container]) -> None:
    """Removes the restart policies that a manual `up` has set. After a failure, the next monitor or before_engine() does it."""
    if ids := [each.hash for each in containers if each.policy != "no"]:
        with contextlib.suppress(Failure):
            run("docker", "update", "--restart=no", *ids)


def signal_until_gone(containers: list[Container], number: int, reserve: float) -> bool:
    """Signals containers without Docker, and returns whether their processes have ended. Only the main ones get SIGTERM."""
    main_pids = {each.state["Pid"] for each in containers}
    while pids := {pid for pid, groups in control_groups().items() if any(each.hash in groups for each in containers)}:
        for pid in pids if number == signal.SIGKILL else pids & main_pids:
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)
        main_pids.clear()
        if not seconds_left(reserve):
            return False
        time.sleep(0.2)
    return True
