"""A report excuses only the differences that it names."""

import unittest

from tests.system.generated.keepalived import differences, excuses, setups, sides

NODES = ("node1", "node2", "node3")
ADDRESS = "10.1.0.101"
UNIT = setups.Unit([setups.Section("vrrp_instance", "VI_1", {}, hooks=["notify_backup", "notify_master"])],
                   dict(zip(NODES, (150, 100, 90))), ["node1"], [ADDRESS], ["default"])


def side(holders=(), off=(), hooks=(), added=()):
    """The states of a side. The hooks ran on node1, and the nodes in `added` have had the address."""
    states = {node: sides.NodeState({} if node in off else {"127.0.0.1": []}, {}, {ADDRESS} if node in added else set(), [])
              for node in NODES}
    for node in holders:
        states[node].addresses[ADDRESS] = ["/24 eth1 eth1"]
    states["node1"].hooks = [["VI_1", f"notify_{state}"] for state in hooks]
    return states


def verdicts(original, imported, reason, standing=None, **entry):
    """The verdict of each difference, with a report that has one line."""
    seen = differences.Observation(setups.Step("plugs", "node1", "eth1"), original, imported,
                                   {"VI_1": standing or UNIT.priorities})
    report = [{"section": "VI_1", "outcome": "approximated", "reason": reason, **entry}]
    return [excuses.find(difference, seen, report) for difference in differences.compare_unit(seen, UNIT)]


class Excuses(unittest.TestCase):
    """Each case has one difference, or none."""

    everything = "; ".join(excuse.words for excuse in excuses.EXCUSES)

    def test_needs_an_approximated_line_of_the_same_instance(self):
        both, words = (side(["node1"]), side(["node2"])), "nopreempt differs between the nodes"
        self.assertEqual(verdicts(*both, words), [f"excused: {words}"])
        self.assertEqual(verdicts(*both, words, outcome="dropped"), [None])
        self.assertEqual(verdicts(*both, words, section="VI_2"), [None])
        self.assertEqual(verdicts(*both, "the cluster behaves differently"), [None])

    def test_nothing_excuses_a_lost_or_doubled_address(self):
        self.assertEqual(verdicts(side(["node1"]), side(), self.everything), [None])
        self.assertEqual(verdicts(side(["node1"]), side(NODES[:2]), self.everything), [None])

    def test_nothing_excuses_a_holder_with_a_fault(self):
        both = side(["node1"]), side(["node2"])
        self.assertEqual(verdicts(*both, self.everything), ["excused: nopreempt differs between the nodes"])
        self.assertEqual(verdicts(*both, self.everything, {"node1": 150}), [None])

    def test_nothing_excuses_a_missing_hook_a_route_or_a_needless_move(self):
        self.assertEqual(verdicts(side(["node2"], hooks=["backup"]), side(["node2"]), self.everything), [None])
        self.assertEqual(verdicts(side(["node2"]), side(["node2"], added=["node3"]), self.everything), [None])
        original = side(["node2"])
        original["node1"].routes["default"] = ["gateway 10.99.0.254"]
        self.assertEqual(verdicts(original, side(["node2"]), self.everything), [None])

    def test_an_election_that_keepalived_corrects_is_no_difference(self):
        original = side(["node2"], hooks=["backup", "master", "backup"], added=["node1"])
        self.assertEqual(verdicts(original, side(["node2"], hooks=["backup"]), ""), [])
        self.assertEqual(verdicts(original, side(["node2"]), ""), [None])
