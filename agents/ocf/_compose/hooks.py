"""Runs the hooks post_start and pre_stop. Docker does not know them, and Compose runs them only for a whole service."""

import shlex
import sys
import tempfile
from collections.abc import Callable

from _compose.containers import Container, Failure, Json, run, seconds_left

KINDS = ("post_start", "pre_stop")


def literal(value: object) -> str:
    """`docker compose config` doubles each dollar sign."""
    return str(value).replace("$$", "$")


def run_hook(container: Container, hook: Json, reserve: float) -> None:
    """The variables may be secret, so they go into a private file, if its format can hold them."""
    options = [f"{option}={literal(hook[key])}" for key, option in (("user", "--user"), ("working_dir", "--workdir"))
               if hook.get(key)] + (["--privileged"] if hook.get("privileged") else [])
    variables = [literal(f"{name}={value}") for name, value in (hook.get("environment") or {}).items() if value is not None]
    command = shlex.split(hook["command"]) if isinstance(hook["command"], str) else hook["command"]
    with tempfile.NamedTemporaryFile("w", encoding="utf-8") as file:
        print(*(each for each in variables if "\n" not in each), sep="\n", file=file, flush=True)
        run("docker", "exec", *options, f"--env-file={file.name}", *(f"--env={each}" for each in variables if "\n" in each),
            container.hash, *map(literal, command), seconds=seconds_left(reserve))


class Hooks:
    """Reads the project's files only for a service that had hooks at its start."""

    def __init__(self, expected: dict[str, Json], read_services: Callable[[], dict[str, Json]]) -> None:
        self.expected = expected
        self.read_services = read_services

    def run(self, kind: str, container: Container, reserve: float) -> None:
        """A failure is only logged, because it must not keep a container from stopping or from serving."""
        name = container.label("service")
        if kind not in self.expected.get(name, {}).get("hooks", ()) or container.label("oneoff") == "True":
            return
        try:
            for hook in self.read_services().get(name, {}).get(kind, ()):
                run_hook(container, hook, reserve)
        except (Failure, OSError) as error:
            print(f"the hook {kind} of the container {container.name} has failed: {error}", file=sys.stderr)
