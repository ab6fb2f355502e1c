"""The completions of systole in real shells, and the exit codes on its man pages. It needs no cluster."""

import os
import pathlib
import pty
import re
import subprocess
import sys
import tempfile
import unittest

from tests.harness import lab as labs

sys.path.insert(0, str(labs.SOURCE / "packaging/manual"))
# pylint: disable=wrong-import-position,wrong-import-order,import-error
import command_completion
import generate
import man_page

CIB = """<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0"><configuration><crm_config/>
<nodes><node id="1" uname="alpha"/><node id="2" uname="beta"/></nodes>
<resources><group id="shop"><primitive id="web" class="ocf" provider="heartbeat" type="Dummy"/></group></resources>
<constraints/></configuration><status/></cib>"""
# What is typed, with a tab at each ">", and the words that the command then gets.
LINES = {
    "stat>": "status",
    "cluster cr>": "cluster create",
    "cluster link a>": "cluster link add",
    "move sh>b>": "move shop beta",
    "move --timeout 5s --yes w>al>": "move --timeout 5s --yes web alpha",
    "drain al>be>": "drain alpha beta",
    "service change sh>--pref>b>": "service change shop --prefer=beta",
    "service add sh>": "service add sh",
    "fence con>a>--f>": "fence confirm alpha --force",
    "fence add --fa>": "fence add --fallback",
    "mirror rep>sh>": "mirror replace shop",
    "status --wat>": "status --watch",
    "status --tls>": "status --tls",
    "status --output-as j>": "status --output-as json",
    "apply cib.x>": "apply cib.xml",
}
SHELLS = {
    "bash --norc -i": ". /usr/share/bash-completion/bash_completion; . ./systole.bash",
    "zsh -f -i": "fpath=($PWD $fpath); autoload compinit; compinit -u -D",
}


class Completion(unittest.TestCase):
    """Both come from the help of the installed program."""

    @classmethod
    def setUpClass(cls):
        cls.stage = pathlib.Path(os.environ["LAB_STAGE"])
        cls.program = cls.stage / "usr/sbin/systole"
        cls.pages = {command: generate.help_of(cls.program, command) for command in generate.commands_of(cls.program)}

    def type_into(self, shell, text, folder):
        """Runs a shell on a terminal until it exits."""
        ours, theirs = pty.openpty()
        environment = {"PATH": f"{self.program.parent}:/usr/bin:/bin", "CIB_file": "cib.xml", "HOME": str(folder),
                       "TERM": "vt100", "PCMK_schema_directory": str(self.stage / "usr/share/pacemaker")}
        with subprocess.Popen(["timeout", "120", "setsid", "--wait", "--ctty", *shell.split()], stdin=theirs, stdout=theirs,
                              stderr=theirs, cwd=folder, env=environment), open(ours, "r+b", buffering=0) as terminal:
            os.close(theirs)
            terminal.write(text.encode())
            with self.assertRaises(OSError):
                while terminal.read(4096):
                    pass

    def test_each_shell_completes_actions_options_resources_and_nodes(self):
        """A function in place of systole notes its arguments."""
        for shell, setup in SHELLS.items():
            with self.subTest(shell), tempfile.TemporaryDirectory() as name:
                folder = pathlib.Path(name)
                for file, text in zip(("systole.bash", "_systole", "cib.xml"), (*command_completion.write(self.pages), CIB)):
                    (folder / file).write_text(text)
                typed = [setup, 'systole() { echo "$*" >>words; }', *("systole " + line.replace(">", "\t") for line in LINES)]
                self.type_into(shell, "\n".join([*typed, "exit\n"]), folder)
                self.assertEqual((folder / "words").read_text().splitlines(), list(LINES.values()))

    def test_the_man_pages_have_the_help_of_each_action(self):
        """No word of an action's explanation, examples and options is lost."""
        self.assertIn("add", self.pages["fence"].actions)
        for command, page in self.pages.items():
            roff = man_page.tool(page, ("2027-01-01", "1"), self.pages["apply"])[1]
            words = set(re.findall(r"\w+", re.sub(r"\\f.", "", roff).lower()))
            for action in page.actions:
                with self.subTest(command, action=action):
                    text = generate.output_of(self.program, command, action, "--help").partition("Common Options:")[0]
                    self.assertLessEqual(set(re.findall(r"\w+", text.lower())) - {"usage"}, words)

    def test_the_man_pages_have_the_code_of_a_wrong_command_line(self):
        """It is 1 for the commands that apply a change, and 64 for the others."""
        for command, page in self.pages.items():
            with self.subTest(command):
                code = subprocess.run([self.program, command, "--no-such-option"], capture_output=True, check=False).returncode
                codes = re.findall(r"\b\d+\b", " ".join(man_page.exit_status(page, self.pages["apply"])))
                self.assertIn(str(code), codes)
                self.assertEqual("64" in codes, code == 64)
