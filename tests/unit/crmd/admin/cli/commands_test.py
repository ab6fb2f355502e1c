#!/usr/bin/python3
"""The program systole on files: its released interface, and what all commands share.

The variable SYSTOLE names the program. With the argument --record, the script adds what that program does to released.txt;
do that for each release.
"""

import json
import os
import pathlib
import pty
import re
import shlex
import subprocess
import sys
import tempfile
import unittest
from collections.abc import Iterator

SYSTOLE = pathlib.Path(os.environ["SYSTOLE"])
RELEASED = pathlib.Path(__file__).with_name("released.txt")

DEVICE = '<primitive id="power" class="stonith" type="fence_none"/>'
WEB = '<primitive id="web" class="ocf" provider="none" type="None"/>'
LVS = ('<primitive id="lb" class="ocf" provider="systole" type="lvs"><instance_attributes id="lb-p">'
       '<nvpair id="lb-s" name="service" value="192.0.2.1:80"/><nvpair id="lb-r" name="real_servers" value="192.0.2.11"/>'
       '</instance_attributes></primitive>')
STARTED = ('<lrm><lrm_resources><lrm_resource id="web" class="ocf" provider="none" type="None"><lrm_rsc_op id="web_last_0" '
           'operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" '
           'transition-magic="0:0;1:1:0:x"/></lrm_resource></lrm_resources></lrm>')


def cib(resources: str, properties: str = "") -> str:
    """Three online nodes; web runs on the first. `properties` are words NAME=VALUE."""
    pairs = "".join(f'<nvpair id="{name}" name="{name}" value="{value}"/>'
                    for name, value in re.findall(r"(\S+)=(\S+)", properties))
    nodes = "".join(f'<node id="{n}" uname="n{n}"/>' for n in (1, 2, 3))
    states = "".join(f'<node_state id="{n}" uname="n{n}" in_ccm="true" crmd="online" join="member" expected="member">'
                     f'{STARTED if n == 1 else ""}</node_state>' for n in (1, 2, 3))
    return ('<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="1">'
            f'<configuration><crm_config><cluster_property_set id="o">{pairs}</cluster_property_set></crm_config>'
            f'<nodes>{nodes}</nodes><resources>{resources}</resources><constraints/></configuration>'
            f'<status>{states}</status></cib>')


FILES = {
    "cib.xml": cib(DEVICE + WEB),
    "more.xml": cib(DEVICE + WEB + LVS),
    "unfenced.xml": cib(WEB),
    "broken.xml": "<cib",
    "other.xml": "<html/>",
    "newer.xml": cib(WEB).replace("<cib ", '<cib crm_feature_set="99.0.0" '),
    "ld.cf": "virtual=192.0.2.1:80\n    real=192.0.2.11:80 gate\n    checktype=connect\n",
    "disks.sbd": "SBD_DEVICE=/dev/none\n",
}


def run(line: str, files: dict[str, str] | None = None, program: pathlib.Path = SYSTOLE) -> subprocess.CompletedProcess[str]:
    """Runs the program in a new folder with FILES and `files`."""
    with tempfile.TemporaryDirectory() as folder:
        for name, text in (FILES | (files or {})).items():
            pathlib.Path(folder, name).write_text(text, encoding="utf-8")
        return subprocess.run([program, *shlex.split(line)], cwd=folder, stdin=subprocess.DEVNULL, capture_output=True, text=True,
                              timeout=60, check=False)


def fields(value: object, path: str = "") -> Iterator[str]:
    """The paths of the values in a JSON document, with their types."""
    if isinstance(value, dict) and value:
        for name, member in value.items():
            yield from fields(member, f"{path}.{name}")
    elif isinstance(value, list):
        yield f"{path}[]"
        for item in value:
            yield from fields(item, f"{path}[]")
    else:
        yield path if value is None else f"{path}:{type(value).__name__}"


def interface(line: str) -> set[str]:
    """What a script can depend on: the exit code, and the options of a help or the fields of JSON."""
    done = run(line)
    found = {f"exit={done.returncode}"}
    if "--help" in line:
        for letter, name in re.findall(r"^  (?:(-.), )?(--[\w-]+=?)", done.stdout, re.M):
            found |= {name, f"{letter},{name}" if letter else name}
        # The help no longer lists this option, which never had an effect.
        if run(line.replace("--help", "--text-fancy --help")).returncode == 0:
            found.add("--text-fancy")
    elif done.stdout.startswith("{"):
        found |= set(fields(json.loads(done.stdout)))
    return found


def released() -> dict[str, set[str]]:
    """The rows of released.txt."""
    rows = (line.partition(" => ") for line in RELEASED.read_text(encoding="utf-8").splitlines())
    return {line: set(words.split()) for line, _, words in rows}


def on_terminal(line: str, **variables: str) -> bytes:
    """What the program prints on a terminal."""
    master, terminal = pty.openpty()
    environment = {name: value for name, value in os.environ.items() if name != "NO_COLOR"} | {"TERM": "xterm"} | variables
    subprocess.run([SYSTOLE, *line.split(), "-x", "-"], input=FILES["unfenced.xml"].encode(), stdout=terminal, env=environment,
                   timeout=60, check=False)
    os.write(terminal, b"\0")
    text = b""
    while not text.endswith(b"\0"):
        text += os.read(master, 65536)
    os.close(master)
    os.close(terminal)
    return text


class Released(unittest.TestCase):
    """Options and fields may be added, but none may go, and no exit code may change."""

    def test_interface(self) -> None:
        """Each row of released.txt still holds."""
        for line, expected in released().items():
            with self.subTest(line):
                self.assertTrue(expected, "record this row with a released program")
                self.assertEqual(expected - interface(line), set())


def options_in(text: str) -> set[str]:
    """The long and short options that a help lists."""
    return {name for names in re.findall(r"^  (?:(-.), )?(--[\w-]+)", text, re.M) for name in names if name}


def actions() -> Iterator[tuple[str, str]]:
    """Each command with each action that its help lists."""
    for command in re.findall(r"^  ([a-z][\w-]*) {2,}\S", run("--help").stdout, re.M):
        for rows in re.findall(r"^Actions:\n((?:  .*\n)+)", run(f"{command} --help").stdout, re.M):
            yield from ((command, action) for action in re.findall(r"^  (\S+)", rows, re.M))


class Help(unittest.TestCase):
    """The help of the program, of its commands and of their actions."""

    def test_commands_have_headings(self) -> None:
        """The headings of commands.txt appear once each, above their commands."""
        rows = (RELEASED.parents[5] / "crmd/admin/cli/commands.txt").read_text(encoding="utf-8")
        expected = re.findall(r"^([A-Z].*:)\n(\w+)", rows, re.M)
        self.assertGreater(len(expected), 1)
        self.assertEqual(re.findall(r"\n\n(.*:)\n  (\w+)", run("--help").stdout), expected)

    def test_each_action_has_an_example_with_its_own_options(self) -> None:
        """The command also accepts each option that the help of an action lists."""
        found = list(actions())
        self.assertIn(("fence", "add"), found)
        for command, action in found:
            with self.subTest(command, action=action):
                text = run(f"{command} {action} --help-all").stdout
                self.assertIn(f"\nsystole {command} {action} - ", text)
                self.assertLessEqual(options_in(text), options_in(run(f"{command} --help-all").stdout))
                examples = re.findall(rf"^ +(?:.*\| )?systole {command} {action}\b([^|\n]*)",
                                      text.partition("\nExample")[2].replace("\\\n", " "), re.M)
                self.assertTrue(examples, "the help has no example")
                used = {word.partition("=")[0] for line in examples for word in shlex.split(line) if re.match(r"--?\w", word)}
                self.assertLessEqual(used, options_in(text))

    def test_an_action_shows_only_its_options(self) -> None:
        """Options and arguments may come before --help, and the value of an option is no action."""
        text = run("fence node --help").stdout
        self.assertEqual(options_in(text) & {"--yes", "--dry-run", "--fallback"}, {"--yes"})
        self.assertEqual(run("fence --ssh-user add node n1 -h").stdout, text)
        self.assertEqual(run("fence frobnicate --help").stdout, run("fence --help").stdout)

    def test_the_explanation_comes_first(self) -> None:
        """The options that every command has come last."""
        self.assertRegex(run("drill --help").stdout, r"(?s)Moves each service.*\nOptions:\n  --fence.*--help-all.*--version")


class Frame(unittest.TestCase):
    """What the frame does for every command."""

    def test_list_of_commands(self) -> None:
        """The help has one line for each row of commands.txt."""
        rows = (RELEASED.parents[5] / "crmd/admin/cli/commands.txt").read_text(encoding="utf-8")
        self.assertEqual(re.findall(r"^  ([a-z][\w-]*) {2,}\S", run("--help").stdout, re.M),
                         re.findall(r"^[a-z]\S*", rows.replace("_", "-"), re.M))
        self.assertIn("no command 'frobnicate'", run("frobnicate").stderr)

    def test_new_command(self) -> None:
        """The command in example/ is a folder and a row, and has help, sources, durations, JSON and exit codes."""
        def example(line: str) -> subprocess.CompletedProcess[str]:
            return run(line, program=SYSTOLE.with_name("systole-example"))

        self.assertIn("  node-list ", example("--help").stdout)
        self.assertIn("--max-delay=DURATION", example("node-list --help").stdout)
        done = example("node-list -x cib.xml --max-delay 1m30s")
        self.assertEqual((done.returncode, done.stdout), (0, "NODE  FENCING\nn1    ready\nn2    ready\nn3    ready\n"))
        done = example("node-list -x unfenced.xml --output-as=json")
        self.assertEqual((done.returncode, json.loads(done.stdout)["nodes"][0]), (1, {"name": "n1", "ready": False}))
        for words, code in (("--max-delay soon", 64), ("n1", 64), ("-x broken.xml", 65), ("-x missing", 105),
                            ("-x cib.xml --output-to /dev/full", 74)):
            done = example(f"node-list {words}")
            self.assertEqual(done.returncode, code, words)
            self.assertRegex(done.stderr, "^systole node-list: ")

    def test_colour(self) -> None:
        """Only text on a terminal has colour, and it adds nothing else."""
        for line in ("status", "check", "what-if", "fence-test", "plan --standby n1"):
            with self.subTest(line):
                coloured = on_terminal(line)
                plain = on_terminal(line, NO_COLOR="1")
                self.assertNotIn(b"\x1b", plain + on_terminal(line, TERM="dumb") + on_terminal(f"{line} --output-as=json"))
                if line != "what-if":  # It prints no matrix while no resource runs.
                    self.assertIn(b"\x1b[", coloured)
                self.assertEqual(re.sub(rb"\x1b\[[\d;]*m", b"", coloured), plain)

    def test_commands_agree_on_the_watchdog(self) -> None:
        """check, what-if and fence-test give one answer to whether a node without a device can be fenced."""
        for properties, sbd, expected in (("stonith-watchdog-timeout=10s have-watchdog=true", "", True),
                                          ("stonith-watchdog-timeout=10s", "", True),
                                          ("stonith-watchdog-timeout=10s have-watchdog=false", "", False),
                                          ("have-watchdog=true", "", False),
                                          ("stonith-watchdog-timeout=10s have-watchdog=true", "--sbd-config disks.sbd", False)):
            with self.subTest(properties, sbd=sbd):
                files = {"site.xml": cib(WEB, properties)}
                findings = json.loads(run(f"check -x site.xml {sbd} --output-as=json", files).stdout)["findings"]
                self.assertEqual(all(finding["subject"] != "n1" for finding in findings), expected)
                self.assertEqual(run(f"what-if -x site.xml {sbd} --failures node", files).returncode, 0 if expected else 1)
                if not sbd:
                    self.assertEqual(run("fence-test -x site.xml n1", files).returncode, 1 if expected else 2)

    def test_durations_are_read_whole(self) -> None:
        """The limit of one hour shows how a duration was read."""
        for duration, code in (("59m60s", 1), ("59m61s", 64), ("0.5h", 1), ("1.5h", 64), ("3600", 1), ("3601", 64)):
            self.assertEqual(run(f"fence-test -x cib.xml --timeout {duration}").returncode, code, duration)


if __name__ == "__main__":
    if sys.argv[1:] == ["--record"]:
        ROWS = [f"{line} => {' '.join(sorted(known | interface(line)))}\n" for line, known in released().items()]
        RELEASED.write_text("".join(ROWS), encoding="utf-8")
    else:
        unittest.main()
