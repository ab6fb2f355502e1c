"""An administrator who runs only the commands that Systole names."""

import re
import time

from tests.harness.uml.mirror_machines import MirrorNode
from tests.harness.uml.mirror_site import SECONDS, MirrorSite

# A word in capitals after a command is a placeholder, for which the person has no value.
COMMAND = re.compile(r"(systole (?:fence confirm|cluster unblock|cluster start|cleanup|start|restart|"
                     r"mirror (?!status)[a-z][a-z-]*)"
                     r"(?: (?:db|second|mail|front|fence|node\d|--)[\w@-]*)*)( [A-Z]{2,})?")


def named_commands(text: str) -> list[str]:
    """The complete commands for a repair in a text."""
    return [command for command, placeholder in COMMAND.findall(text) if not placeholder and "--help" not in command]


class Person:
    """Tries each command once in a day."""

    def __init__(self, site: MirrorSite) -> None:
        self.site = site
        self.reasons: list[str] = []
        self.commands: list[str] = []
        self.notes: list[tuple[float, str]] = []  # for the timeline

    def read_status(self, node: MirrorNode) -> tuple[str | None, str]:
        """The health and the problems."""
        status = node.status()
        problems = "".join(f"\n{problem['message']}" for problem in status.get("problems", []))
        self.notes.append((time.monotonic(), f"the status on {node.name} is {status.get('health', 'not available')}{problems}"))
        return status.get("health"), problems

    def follow(self, node: MirrorNode, text: str) -> bool:
        """Runs the first new command in a text. Returns whether there was one."""
        command = next((each for each in named_commands(text) if each not in self.commands), None)
        if command is None:
            return False
        self.commands.append(command)
        if "confirm" in command:
            # A confirmation for a node that runs would be the person's fault.
            node.peer.kill()
        output = node.ask(f"{command} --yes", timeout=SECONDS)
        if "--allow-interruption" in output:
            output = node.ask(f"{command} --yes --allow-interruption", timeout=SECONDS)
        self.notes.append((time.monotonic(), f"a person has run on {node.name}: {command}\n{output}"))
        if command == "systole cluster unblock" and f"{command} --confirm" in output:
            self.follow(node, f"{command} --confirm")
        return True

    def help(self, reason: str) -> bool:
        """Follows one piece of advice of the status. Returns whether there was any."""
        if reason not in self.reasons:
            self.reasons.append(reason)
        return any(self.follow(node, self.read_status(node)[1]) for node in self.site.nodes if node.is_running)

    def summary(self) -> str | None:
        """Why a person was needed, and what the person did."""
        if not self.reasons:
            return None
        return f"{', '.join(self.reasons)} ({'ran ' + ', '.join(self.commands) if self.commands else 'no command is named'})"
