"""The Python folders below tests/ do not import each other in a circle."""

import ast
import unittest
from pathlib import Path

from tests.lint import lint

# A folder may import only itself and those before it.
ORDER = ("harness", "lint", "faults", "system", "compatibility", "policy", "simulation", "unit", "bench")


def imported_folders(text):
    """The folders below tests/ from which a module imports."""
    names = []
    for node in ast.walk(ast.parse(text)):
        if isinstance(node, ast.ImportFrom):
            names += [f"{node.module}.{alias.name}" for alias in node.names]
        elif isinstance(node, ast.Import):
            names += [alias.name for alias in node.names]
    return {name.split(".")[1] for name in names if name.startswith("tests.")}


class Layers(unittest.TestCase):
    """Checks the project's tests, and the check itself."""

    def test_no_folder_imports_a_later_one(self):
        wrong = []
        for place, folder in enumerate(ORDER):
            for file in Path(lint.ROOT, "tests", folder).rglob("*.py"):
                wrong += [f"{file} imports {other}" for other in imported_folders(file.read_text()) - set(ORDER[:place + 1])]
        self.assertEqual(wrong, [])

    def test_each_form_of_import_is_found(self):
        text = "import os, tests.bench.plan\nfrom tests import faults\ndef late():\n    from tests.system.lab import run\n"
        self.assertEqual(imported_folders(text), {"bench", "faults", "system"})
