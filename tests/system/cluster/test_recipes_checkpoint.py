"""ocf:systole:checkpoint with Debian 13's CRIU: its recipe on a cluster, and its faults on two nodes without one.

The nodes share the host's kernel, so a power cut here does not lose data that was not yet synced.
"""

import json
import os
import shutil
import unittest

from tests.harness import lab as labs
from tests.harness import recipe
from tests.harness.cluster import ClusterTest
from tests.system.cluster import recipe_roots
from tests.system.cluster.test_recipes import UNITS

AGENT = "/usr/lib/ocf/resource.d/systole/checkpoint"
SECONDS = 180
LONG = unittest.skipUnless(os.environ.get("LAB_LONG"), "installs a Debian 13 root: ./dev test --long")
# The folder of the power switch is the only one that all nodes see.
EXPORT = "/run/power/export"
COUNT = "/opt/count"
CAP_SYS_RESOURCE = 24


class QuietNode(labs.Node):
    """A node that starts no cluster software by itself."""

    def programs(self):
        return {**super().programs(), "LAB_COROSYNC": "no"}

    def boot(self):
        """Powers the node on and waits until it has its own file systems."""
        self.start()
        self.wait_for_output(EXPORT, "ls", "-d", EXPORT, seconds=SECONDS)


class QuietLab(labs.Lab):
    """A lab of QuietNodes."""

    node_class = QuietNode


def boot_lab(test_class):
    """Two nodes with CRIU, for the tests of a class."""
    lab = QuietLab(os.environ.get("LAB_NAME", "test"), os.environ["LAB_STAGE"], root=recipe_roots.layers("criu"), count=2,
                   manager="none", token=3000, cluster_name="first", quorum="    two_node: 1\n")
    test_class.addClassCleanup(lab.destroy)
    lab.create()
    (lab.directory / "power/export").mkdir()
    for node in lab.nodes:
        node.boot()
    return lab


def wait(condition, what):
    """Waits until a condition holds, and returns its value."""
    return labs.wait_until(condition, SECONDS, what, 0.1)


class Computation:
    """The directory of the page's counter, as the host sees it."""

    def __init__(self, lab, name):
        self.path = lab.directory / "power/export" / name

    def lines(self, folder="work"):
        """The complete lines of the output, each as its words: the run, the number and the node."""
        try:
            return [line.split() for line in (self.path / folder / "output.log").read_text().split("\n")[:-1]]
        except FileNotFoundError:
            return []

    def checkpoints(self):
        """The complete checkpoints that have processes, the oldest first."""
        return sorted(path for path in self.path.glob("checkpoints/" + "[0-9]" * 8) if int(path.name))

    def events(self):
        """The text of the agent's log."""
        return (self.path / "events.log").read_text()

    def wait_for_progress(self, node):
        """Waits until a node has added to the output."""
        before = len(self.lines())
        wait(lambda: (lines := self.lines()[before + 1:]) and lines[-1][2] == node.name, f"{node.name} counts")

    def assert_continues(self, earlier, node):
        """The output is these lines, and then the next numbers of the same run from this node."""
        self.wait_for_progress(node)
        lines = self.lines()
        assert earlier and lines[:len(earlier)] == earlier, (earlier, lines, self.events())
        assert [line[:2] for line in lines] == [[earlier[0][0], str(number + 1)] for number in range(len(lines))], lines
        # A checkpoint may fall between reading the node's name and printing it.
        assert {line[2] for line in lines[len(earlier) + 1:]} == {node.name}, (len(earlier), lines)


def damage(checkpoint):
    """Changes one byte of the saved memory. CRIU would restore that without a complaint."""
    with max(checkpoint.glob("process/pages-*.img"), key=lambda path: path.stat().st_size).open("r+b") as file:
        first = file.read(1)[0]
        file.seek(0)
        file.write(bytes([first ^ 1]))


class Metadata(unittest.TestCase):
    """Needs no CRIU."""

    def test_it_matches_the_installed_dtd(self):
        stage = os.environ["LAB_STAGE"]
        labs.run("bash", "-c", 'set -o pipefail; "$0" meta-data | xmllint --noout --dtdvalid "$1" -', stage + AGENT,
                 f"{stage}/usr/share/systole/schemas/ocf-1.1.dtd")


@LONG
class Recipe(recipe.RecipeMixin, ClusterTest):
    """doc/admin/recipes/checkpoint.md"""

    form_seconds = SECONDS
    stand_ins = UNITS
    substitutions = ((r"device=\S+ fstype=nfs4", f"device={EXPORT} fstype=none options=bind"),
                     (r"checkpoint_interval=600", "checkpoint_interval=3"))

    @classmethod
    def setUpClass(cls):
        cls.lab = boot_lab(cls)

    def cut_power(self, count, harm=lambda checkpoint: None):
        """Cuts the power of the active node after it has counted beyond a new checkpoint, and harms the last checkpoint.

        Returns the two nodes, and the name and output of each checkpoint."""
        active, standby = self.roles("count")
        known = set(count.checkpoints())
        wait(lambda: len(set(count.checkpoints()) - known) >= 2, "two more checkpoints")
        count.wait_for_progress(active)
        # The other node must not resume before the checkpoints have been read.
        standby.run("crm_resource --resource count --ban --node " + standby.name)
        self.settle()
        active.kill()
        wait(lambda: self.where("count") == [], "the node is fenced")
        self.assertTrue(self.fence_events(active.name, standby))
        saved = [(int(path.name), count.lines(path / "work")) for path in count.checkpoints()]
        harm(count.checkpoints()[-1])
        standby.run("crm_resource --resource count --clear")
        self.wait_where("count", [standby.name], SECONDS)
        return active, standby, saved

    def test_the_counter_survives_a_move_a_power_cut_and_a_damaged_checkpoint(self):
        count = Computation(self.lab, "count")
        self.run_block("both nodes", "systemctl start corosync pacemaker")
        self.wait_for_coordinator()
        self.follow("README.md")
        *setup, move = recipe.blocks("checkpoint.md", self.substitutions)
        for block in setup:
            self.run_block(*block)
        source, target = self.roles("count")
        count.wait_for_progress(source)
        self.assert_clean()
        recipe.show("recipes/checkpoint.md#services", source)

        self.run_block(*move)
        self.assertEqual(self.where("count"), [target.name])
        self.assertIn('operation="migrate_from"', target.run("cibadmin --query --scope status").stdout)
        count.assert_continues([line for line in count.lines() if line[2] == source.name], target)
        self.assertFalse((count.path / "work.previous").exists(), "a move repeats no work")
        self.assertEqual(source.run("pgrep", "-f", COUNT, check=False).stdout, "")
        self.assert_no_failure()

        lost, survivor, saved = self.cut_power(count)
        count.assert_continues(saved[-1][1], survivor)
        self.assertIn(f"{survivor.name} Resumed from checkpoint {saved[-1][0]}\n", count.events())
        self.assert_no_failure()

        lost.boot()
        self.run_block(lost.name, "systemctl start corosync pacemaker")
        self.wait_for_coordinator()
        self.wait_where("shared", ["node1", "node2"], SECONDS)
        _, survivor, saved = self.cut_power(count, damage)
        count.assert_continues(saved[-2][1], survivor)
        self.assertIn(f"Checkpoint {saved[-1][0]} is damaged", count.events())
        self.assertIn(f"{survivor.name} Resumed from checkpoint {saved[-2][0]}\n", count.events())

        self.check_failing_checkpoints(count, survivor)
        survivor.run("pkill", "-KILL", "-x", "count")
        wait(lambda: count.events().count("Resumed") == 4, "the cluster recovers the crash")
        count.assert_continues(saved[-2][1], survivor)
        self.assertEqual(count.events().count("from the beginning"), 1)

    def check_failing_checkpoints(self, count, node):
        """The status shows the reason, and the cluster leaves the computation running."""
        process = node.run("pgrep", "-x", "count").stdout
        # The cluster learns a new reason only when the monitor's exit code changes.
        healthy = f"//node_state[@uname='{node.name}']//lrm_rsc_op[@id='count_monitor_10000'][@rc-code='0']"
        wait(lambda: node.run("cibadmin", "--query", "--xpath", healthy, check=False).returncode == 0, "the monitor succeeds")
        node.run("mount --bind /bin/false /usr/sbin/criu")
        wait(lambda: "Cannot make a checkpoint" in node.run("crm_mon", "-1").stdout, "the status shows the problem")
        self.settle()
        node.run("umount --lazy /usr/sbin/criu")
        wait(lambda: "is complete" in count.events().rpartition("Cannot make a checkpoint")[2], "a checkpoint succeeds")
        self.assertEqual(node.run("pgrep", "-x", "count").stdout, process)


@LONG
class Agent(unittest.TestCase):  # pylint: disable=too-many-public-methods
    """The test runs the actions itself."""

    @classmethod
    def setUpClass(cls):
        cls.lab = boot_lab(cls)
        cls.node1, cls.node2 = cls.lab.nodes
        for node in cls.lab.nodes:
            node.run("bash", "-ec", recipe.STAND_INS + recipe.blocks("checkpoint.md")[0][1], timeout=SECONDS)

    def setUp(self):
        self.count = Computation(self.lab, "job")
        self.count.path.mkdir(mode=0o755)
        self.addCleanup(shutil.rmtree, self.count.path)
        self.parameters = {"command": COUNT, "directory": f"{EXPORT}/job", "CRM_meta_timeout": SECONDS * 1000}
        self.addCleanup(self.stop_everywhere)

    def stop_everywhere(self):
        """No test may end with a process that a stop leaves."""
        for node in self.lab.nodes:
            self.expect(0, node, "stop")
            self.assert_stopped(node)

    def command(self, action, **changes):
        """The command line of an action."""
        return ["env", *(f"OCF_RESKEY_{name}={value}" for name, value in {**self.parameters, **changes}.items()), AGENT, action]

    def expect(self, code, node, action, text="", **changes):
        """Runs an action, and checks its exit code and a part of its output."""
        done = node.run(*self.command(action, **changes), check=False, timeout=2 * SECONDS)
        self.assertEqual(done.returncode, code, done.stdout)
        self.assertIn(text, done.stdout)

    def wait_for_monitor(self, code, text=""):
        """Waits until the monitor on node1 gives this exit code and reason."""
        def matches():
            done = self.node1.run(*self.command("monitor"), check=False)
            return done.returncode == code and text in done.stdout
        wait(matches, f"the monitor exits with {code} and says '{text}'")

    def assert_stopped(self, node):
        """Neither the agent nor the process list shows anything of the computation."""
        self.expect(7, node, "monitor")
        found = node.run("pgrep", "-a", "-r", "R,S,D,T,t", "-f", f"{COUNT}|--supervise|^criu|sleep 777", check=False)
        self.assertEqual(found.stdout, "")

    def run_and_stop(self, times=1):
        """Makes this many checkpoints on node1, and returns the output."""
        for _ in range(times):
            self.expect(0, self.node1, "start")
            self.count.wait_for_progress(self.node1)
            self.expect(0, self.node1, "stop")
            self.assertIn("Stopped at checkpoint", self.count.events().splitlines()[-1])
        self.assert_stopped(self.node1)
        return self.count.lines()

    def test_the_agent_tester_accepts_it(self):
        self.node1.run("systole", "agent", "test", "--strict", "--hang", "ocf:systole:checkpoint", f"command={COUNT}",
                       f"directory={EXPORT}/job", timeout=5 * SECONDS)

    def test_stop_and_start_carry_the_state_to_a_node_with_another_uptime(self):
        self.node1.run("unshare", "--time", "--fork", "--monotonic=8640000", *self.command("start"), timeout=SECONDS)
        self.count.wait_for_progress(self.node1)
        self.expect(0, self.node1, "stop")
        self.assert_stopped(self.node1)
        earlier = self.count.lines()
        self.expect(0, self.node2, "start")
        self.count.assert_continues(earlier, self.node2)

    def test_it_runs_as_the_user(self):
        self.expect(0, self.node1, "start", user="nobody")
        self.count.wait_for_progress(self.node1)
        self.node1.run("pgrep", "-u", "nobody", "-x", "count")

    def test_it_resumes_as_the_user(self):
        if not int(self.node1.run("grep ^CapEff: /proc/self/status").stdout.split()[1], 16) >> CAP_SYS_RESOURCE & 1:
            self.skipTest("CRIU needs CAP_SYS_RESOURCE to read the limits of another user's process")
        self.parameters["user"] = "nobody"
        earlier = self.run_and_stop()
        self.expect(0, self.node2, "start")
        self.count.assert_continues(earlier, self.node2)
        self.node2.run("pgrep", "-u", "nobody", "-x", "count")

    def test_stops_during_periodic_checkpoints_lose_nothing(self):
        self.parameters["checkpoint_interval"] = 1
        for node in self.lab.nodes * 3:
            self.expect(0, node, "start")
            self.count.wait_for_progress(node)
            wait(lambda: list(self.count.path.glob("checkpoints/*.new")), "a checkpoint is in progress")
            self.expect(0, node, "migrate_to")
        self.assertEqual([int(line[1]) for line in self.count.lines()], list(range(1, len(self.count.lines()) + 1)))
        self.assertFalse((self.count.path / "work.previous").exists())

    def test_files_go_back_with_the_processes(self):
        self.parameters["command"] = f"exec 3<>open; echo old >rewritten; touch removed; setsid sleep 777 & {COUNT}"
        earlier = self.run_and_stop()
        work = self.count.path / "work"
        (work / "removed").unlink()
        for name in ("open", "rewritten", "added", "output.log"):
            (work / name).write_text("new\n")
        self.expect(0, self.node2, "start")
        self.count.assert_continues(earlier, self.node2)
        self.assertEqual({path.name: path.read_text() for path in work.iterdir() if path.name != "output.log"},
                         {"open": "", "rewritten": "old\n", "removed": ""})
        self.assertEqual((self.count.path / "work.previous/added").read_text(), "new\n")
        self.node2.run("pgrep", "-fx", "sleep 777")

    def test_damaged_and_half_written_checkpoints_are_skipped(self):
        self.parameters["keep"] = 4
        self.run_and_stop(5)
        oldest, second, third, newest = self.count.checkpoints()
        newest.rename(newest.with_suffix(".new"))
        (third / "manifest.json").write_text("")
        (second / "process/inventory.img").unlink()
        earlier = self.count.lines(oldest / "work")
        self.expect(0, self.node2, "start")
        self.expect(190, self.node2, "monitor", f"is damaged; resumed from checkpoint {int(oldest.name)}")
        self.count.assert_continues(earlier, self.node2)
        self.assertEqual(sorted(path.suffix for path in oldest.parent.iterdir()), ["", ".damaged", ".damaged"])

    def test_it_does_not_start_over_without_a_usable_checkpoint(self):
        earlier = self.run_and_stop()
        damage(*self.count.checkpoints())
        self.expect(6, self.node2, "start", "No usable checkpoint")
        self.assertEqual(len(self.count.checkpoints()), 1)
        shutil.rmtree(self.count.path / "checkpoints")
        self.expect(6, self.node2, "start", "No usable checkpoint")
        self.assertEqual(self.count.lines(), earlier)

    def test_a_node_that_cannot_restore_leaves_the_checkpoint_to_another(self):
        self.node1.run("touch", "/tmp/input")
        self.parameters["command"] = f"{COUNT} </tmp/input"
        earlier = self.run_and_stop(2)
        self.expect(1, self.node2, "start", "tmp/input")
        self.assert_stopped(self.node2)
        self.expect(0, self.node1, "start")
        self.count.assert_continues(earlier, self.node1)
        self.assertFalse((self.count.path / "work.previous").exists())

    def test_a_finished_computation_never_runs_again(self):
        self.parameters["command"] = f"{COUNT} & until [ -e end ]; do sleep 0.1; done; echo result >>results"
        self.run_and_stop()
        self.expect(0, self.node1, "start")
        (self.count.path / "work/end").touch()
        wait((self.count.path / "finished").exists, "the computation finishes")
        self.expect(0, self.node1, "monitor")
        self.expect(0, self.node1, "migrate_to")
        self.expect(0, self.node2, "migrate_from")
        self.expect(0, self.node2, "monitor")
        self.assertEqual(self.node2.run("pgrep", "-f", COUNT, check=False).stdout, "")
        self.assertEqual((self.count.path / "work/results").read_text(), "result\n")
        self.assertEqual(self.count.checkpoints(), [])

    def test_a_computation_that_keeps_crashing_is_given_up(self):
        self.parameters["max_failures"] = 2
        earlier = self.run_and_stop()
        for _ in range(2):
            self.expect(0, self.node1, "start")
            self.count.assert_continues(earlier, self.node1)
            self.node1.run("pkill", "-KILL", "-x", "count")
            self.wait_for_monitor(1, "exit code 137")
            self.expect(0, self.node1, "stop")
        self.expect(6, self.node2, "start", "has failed 2 times")
        (self.count.path / "failures").unlink()
        self.expect(0, self.node2, "start")
        self.count.assert_continues(earlier, self.node2)

    def test_the_computation_dies_with_its_supervisor(self):
        for restored in (False, True):
            if restored:
                self.run_and_stop()
            self.expect(0, self.node1, "start")
            self.count.wait_for_progress(self.node1)
            self.node1.run("pkill", "-KILL", "-f", "checkpoint --supervise")
            wait(lambda: self.node1.run("pgrep", "-x", "count", check=False).returncode == 1, "the computation dies")
            self.expect(1, self.node1, "monitor", "supervisor")
            self.expect(0, self.node1, "stop")

    def test_a_second_copy_is_refused(self):
        self.expect(0, self.node1, "start")
        self.expect(1, self.node2, "start", "is locked", CRM_meta_timeout=4000)
        self.assert_stopped(self.node2)
        self.expect(0, self.node1, "monitor")

    def test_a_stop_without_time_for_a_checkpoint_leaves_no_process(self):
        earlier = self.run_and_stop()
        self.expect(0, self.node1, "start")
        # CRIU reads this file first, and waits for a writer.
        self.node1.run("mkdir -p /etc/criu && mkfifo /etc/criu/default.conf")
        self.addCleanup(self.node1.run, "rm /etc/criu/default.conf")
        self.expect(0, self.node1, "stop", "is lost", CRM_meta_timeout=20000)
        self.assert_stopped(self.node1)
        self.expect(0, self.node2, "start")
        self.count.assert_continues(earlier, self.node2)

    def test_a_stop_cleans_up_after_a_start_that_was_killed_in_the_restore(self):
        earlier = self.run_and_stop()
        self.node1.install("pause", '#!/bin/sh\n[ "$CRTOOLS_SCRIPT_ACTION" != post-restore ] || exec sleep 777\n')
        self.node1.run("mkdir -p /etc/criu && echo action-script /srv/pause >/etc/criu/default.conf")
        self.addCleanup(self.node1.run, "rm /etc/criu/default.conf")
        self.node1.run("sh", "-c", '"$@" >/dev/null 2>&1 &', "sh", *self.command("start"))
        wait(lambda: self.node1.run("pgrep", "-fx", "sleep 777", check=False).returncode == 0, "CRIU has created the processes")
        self.node1.run("pkill", "-KILL", "-f", AGENT)
        self.expect(0, self.node1, "stop")
        self.assert_stopped(self.node1)
        self.expect(0, self.node2, "start")
        self.count.assert_continues(earlier, self.node2)

    def test_a_full_disk_degrades_it_until_there_is_room(self):
        self.node1.run("mkdir /mnt/small && mount -t tmpfs -o size=64m tmpfs /mnt/small && mkdir -m 755 /mnt/small/job")
        self.parameters.update(directory="/mnt/small/job", checkpoint_interval=1)
        fill = "fallocate -l $(($(df --output=avail -B1 /mnt/small | tail -1) - 500000)) /mnt/small/filler"
        self.node1.run(fill)
        self.expect(0, self.node1, "start")
        process = wait(lambda: self.node1.run("pgrep", "-x", "count", check=False).stdout, "the computation runs")
        self.wait_for_monitor(190, "not enough free space")
        self.node1.run("rm /mnt/small/filler")
        self.wait_for_monitor(0)
        self.assertEqual(self.node1.run("pgrep", "-x", "count").stdout, process)
        self.expect(0, self.node1, "stop")
        self.node1.run(fill)
        self.expect(0, self.node1, "start")
        self.expect(1, self.node1, "migrate_to", "the work since the previous checkpoint is lost")
        self.assert_stopped(self.node1)
        self.expect(0, self.node1, "start")

    def test_a_file_that_cannot_go_back_is_reported(self):
        self.parameters.update(command=f"{COUNT} 3<>/tmp/outside", checkpoint_interval=1)
        self.expect(0, self.node1, "start")
        self.wait_for_monitor(190, "/tmp/outside open for writing")
        self.count.wait_for_progress(self.node1)

    def test_a_directory_of_another_computation_or_format_is_refused(self):
        self.run_and_stop()
        self.expect(6, self.node1, "start", "command differs", command="true")
        identity = self.count.path / "computation.json"
        identity.write_text(json.dumps({**json.loads(identity.read_text()), "format": 2}))
        self.expect(5, self.node1, "start", "has format 2")
        identity.unlink()
        self.expect(6, self.node1, "start", "has been used")

    def test_bad_parameters_and_missing_parts_fail_only_the_start(self):
        for code, text, changes in ((5, "shared storage mounted", {"directory": "/missing/job"}),
                                    (6, "mount point", {"directory": "/run"}), (6, "absolute", {"directory": ""}),
                                    (2, "only by root", {"directory": "/var/tmp"}), (2, "nosuch", {"user": "nosuch"}),
                                    (6, "keep", {"keep": 1}), (6, "checkpoint_interval", {"checkpoint_interval": "5m"})):
            with self.subTest(changes):
                self.expect(7, self.node1, "monitor", **changes)
                self.expect(code, self.node1, "start", text, **changes)
                self.expect(0, self.node1, "stop", **changes)
        self.node1.run("mount --bind /dev/null /usr/sbin/criu")
        self.addCleanup(self.node1.run, "umount /usr/sbin/criu")
        self.expect(7, self.node1, "monitor")
        self.expect(5, self.node1, "start", "criu is not installed")
        self.expect(0, self.node1, "stop")
