"""Checks the plans for shapes that are too large to be planned pair by pair (decision 0031).

usage: shapes_test.py BUILD_DIR
"""

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest
import xml.etree.ElementTree as ET

from shapes import SHAPES

BUILD = pathlib.Path(sys.argv.pop(1)).resolve()


def execute(cib):
    """Simulates one transition. Returns the CIB after it, and each executed (operation, resource, node) in order."""
    with tempfile.NamedTemporaryFile() as after:
        text = subprocess.run([BUILD / "bin/crm_simulate", "-p", "-S", "-O", after.name], input=cib, text=True, check=True,
                              env={**os.environ, "PCMK_schema_directory": str(BUILD / "schemas")}, stdout=subprocess.PIPE).stdout
        lines = [line.split() for line in text.splitlines() if "Resource action:" in line]
        return pathlib.Path(after.name).read_text(encoding="utf-8"), [(words[4], words[3], words[-1]) for words in lines]


def numbers(actions, operation):
    """The numbers of the resources that had the operation, in order."""
    return [int(resource[1:]) for task, resource, _ in actions if task == operation]


def changed(cib, resource):
    """The CIB with a new parameter of the resource."""
    root = ET.fromstring(cib)
    parameters = ET.SubElement(root.find(f".//primitive[@id='{resource}']"), "instance_attributes", id="changed")
    ET.SubElement(parameters, "nvpair", id="changed-fake", name="fake", value="new")
    return ET.tostring(root, encoding="unicode")


class Shapes(unittest.TestCase):
    """Constraints hold beyond the sizes at which the scheduler changes its methods."""

    def test_members_of_a_long_exclusive_set_share_no_node(self):
        for size in (30, 200):
            _, actions = execute(SHAPES["set with score -INFINITY"](size))
            self.assertEqual(sorted(node for task, _, node in actions if task == "start"), ["node1", "node2", "node3"])

    def test_all_members_of_a_long_set_with_a_finite_score_run(self):
        _, actions = execute(SHAPES["set with score -100"](200))
        self.assertEqual(sorted(numbers(actions, "start")), list(range(200)))

    def test_the_last_member_of_a_long_group_chooses_its_node(self):
        location = '<constraints><rsc_location id="far" rsc="r199" node="node3" score="10"/>'
        _, actions = execute(SHAPES["group"](200).replace("<constraints>", location))
        self.assertEqual({node for task, _, node in actions if task == "start"}, {"node3"})

    def test_a_restart_in_the_first_set_restarts_the_second_around_it(self):
        running, _ = execute(SHAPES["two ordered sets"](200))
        self.assertEqual(execute(running)[1], [])
        _, actions = execute(changed(running, "r7"))
        stops, starts = numbers(actions, "stop"), numbers(actions, "start")
        self.assertEqual((sorted(stops[:-1]), stops[-1]), (list(range(100, 200)), 7))
        self.assertEqual((starts[0], sorted(starts[1:])), (7, list(range(100, 200))))


if __name__ == "__main__":
    unittest.main()
