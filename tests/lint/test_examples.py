"""Every page on a task or an outage has an example, and a test compares every example with the product."""

import re
import tempfile
import unittest
from pathlib import Path

from tests.harness import examples
from tests.lint import manual

TASK_ROW = re.compile(r"^\| (?:Start|Set up|Operate|Recover|Migrate).*", re.M)
# These pages explain or list things, and have no steps.
WITHOUT_TASK = {"concepts.md", "security.md", "checklist.md", "known-problems.md"}
PROMPT = re.compile(r"^ *(?:\$ |# systole ).*", re.M)


def problems(root: Path) -> list[str]:
    """The violations in the project at `root`. A test must name its example in one string literal."""
    tests = "".join(path.read_text(encoding="utf-8") for path in root.glob("tests/**/*.py") if path.parent.name != "lint")
    compared = set(re.findall(r'"([\w/-]+\.md#[\w-]+)"', tests))
    index = "".join(TASK_ROW.findall((root / "doc/README.md").read_text(encoding="utf-8")))
    tasks = set(re.findall(r"\(admin/([\w/-]+\.md)", index)) - WITHOUT_TASK
    found = [] if tasks else ["the index lists no tasks"]
    tasks |= {f"recipes/{path.name}" for path in root.glob("doc/admin/recipes/*.md") if path.name != "README.md"}
    shown = set()
    for path in manual.pages(root):
        page, text = str(path).removeprefix("doc/admin/"), (root / path).read_text(encoding="utf-8")
        blocks = list(examples.BLOCK.finditer(text))
        if page in tasks and not blocks:
            found.append(f"{page} has no example")
        for block in blocks:
            shown.add(f"{page}#{block['name']}")
            if not re.search(r"\w", PROMPT.sub("", block["body"].replace("\\\n", ""))):
                found.append(f"{page}#{block['name']} shows no output")
        found += [f"{page} has a prompt outside of an example: {line}" for line in PROMPT.findall(examples.BLOCK.sub("", text))]
    return (found + [f"no test compares {name}" for name in sorted(shown - compared)]
            + [f"no page has {name}" for name in sorted(compared - shown)])


class Examples(unittest.TestCase):
    """Checks the project's manual, and the check itself."""

    maxDiff = None

    def test_the_manual_has_examples_that_tests_compare(self) -> None:
        self.assertEqual(problems(examples.ROOT), [])

    def test_the_readme_and_the_tutorial_have_the_same_three_commands(self) -> None:
        tutorial = [examples.commands(f"first-cluster.md#{name}")[0] for name in ("create", "witness", "service")]
        self.assertEqual(examples.commands("README.md#cluster") + examples.commands("README.md#service"), tutorial)

    def test_each_violation_is_found(self) -> None:
        files = {"doc/README.md": "| Start | [A](admin/a.md), [B](admin/b.md) |\n| Reference | [C](admin/c.md) |\n",
                 "doc/admin/a.md": "```console good\n$ ls\nfile\n```\n```console bad\n$ ls\n...\n```\n",
                 "doc/admin/b.md": "```\n$ ls\nfile\n```\n", "doc/admin/c.md": "", "tests/a.py": '"a.md#good", "a.md#gone"'}
        with tempfile.TemporaryDirectory() as folder:
            for name, text in files.items():
                Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
                Path(folder, name).write_text(text, encoding="utf-8")
            self.assertEqual(problems(Path(folder)),
                             ["a.md#bad shows no output", "b.md has no example", "b.md has a prompt outside of an example: $ ls",
                              "no test compares a.md#bad", "no page has a.md#gone"])
