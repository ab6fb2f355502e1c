"""Fixed seeds of the generated tests of the agents. doc/internals/generated-tests.md describes them."""

import os
import pathlib
import tempfile
import unittest

from tests.system.generated import Options, filesystem, run
from tests.system.generated.filesystem import disks
from tests.system.generated.filesystem.plan import HOST, PARENT, SOURCE, Plan, Resource, Step
from tests.system.generated.filesystem.trial import Setup

DATA = f"{PARENT}/pool/data"


class Generated(unittest.TestCase):
    """Each subject builds its arrangements in namespaces of its own."""

    def assert_seeds_pass(self, subject, seeds):
        """A failure shows the command that replays it."""
        stage = pathlib.Path(os.environ["LAB_STAGE"])
        failures = [run.describe_failure(subject, stage, seed, report)
                    for seed, report in run.check_seeds(subject, stage, seeds) if report.failures]
        if failures:
            self.fail("\n".join(failures))

    def test_filesystem(self):
        parent_bound_on_itself, unmount_reaches_others = (194367317, 194367355), (4622863, 4622942, 255547486)
        copies_under_older_mount = 75775715
        self.assert_seeds_pass("filesystem",
                               [*range(1, 37), *parent_bound_on_itself, *unmount_reaches_others, copies_under_older_mount])

    def test_ip(self):
        # In the last two, the address and the next one are local already, and a rule selects the interface.
        self.assert_seeds_pass("ip", [*range(1, 37), 212628735, 212629029])


class FilesystemJudge(unittest.TestCase):
    """The judge can fail: it notices what the stop of Debian's agent does wrong."""

    def findings(self, kind, *steps):
        """The kinds of failure in an arrangement."""
        plan = Plan(Resource(kind, DATA, "plain", False, "true"), frozenset({"shared mounts"}), [], "", False, list(steps), "", 0)
        with tempfile.TemporaryDirectory() as work:
            options = Options(pathlib.Path(os.environ["LAB_STAGE"]), pathlib.Path(work))
            disks.make_templates(options.work, ["ext4"])
            return set(dict(filesystem.attempt(plan, options, Setup(60, debian="stop")).report.failures))

    @unittest.skipUnless(disks.is_supported("ext4"), "needs loop devices")
    def test_a_container_keeps_the_disk(self):
        self.assertEqual(self.findings("ext4", Step("process", "nothing", DATA, new_container="private")),
                         {"stop succeeded while the file system was in use"})

    def test_an_unmount_propagates_to_the_original(self):
        self.assertEqual(self.findings("tmpfs", Step("submount", "rbind of the host", f"{DATA}/host", HOST)),
                         {"a foreign mount was removed"})

    def test_a_user_of_the_source_is_killed(self):
        self.assertEqual(self.findings("bind", Step("process", "cwd", DATA), Step("process", "cwd", SOURCE)),
                         {"a bystander was signalled"})
