"""The mount below Cyrus gets a data journal, although the group was not made by `systole service add`."""

import os
import unittest

from tests.harness.operated import OperatedTest
from tests.system.cluster.test_mistakes import primitive

AGENTS = "/usr/lib/ocf/resource.d"


def group(name, program):
    """XML of a group with an ext4 and a program."""
    mount = primitive(f"{name}-mount", "Filesystem",
                      {"device": f"/srv/{name}.img", "directory": f"/srv/{name}", "fstype": "ext4", "options": "loop,noatime"})
    return f'<group id="{name}">{mount}<primitive id="{name}-program" class="ocf" provider="systole" type="{program}"/></group>'


@unittest.skipUnless(os.path.exists("/dev/loop-control"), "needs loop devices")
class DataJournal(OperatedTest):
    """The agent Dummy stands for the programs, because only their names matter."""

    lab_options = {"count": 1}

    def test_only_the_mount_of_cyrus_gets_the_option(self):
        """The option is no change of the definition, which would restart the mount in each plan."""
        node = self.lab.nodes[0]
        self.form()
        node.run(f"mount -t tmpfs tmpfs {AGENTS}/systole")
        for name, program in (("mail", "cyrus-imapd"), ("web", "nginx")):
            node.run(f"cp {AGENTS}/heartbeat/Dummy {AGENTS}/systole/{program} && mkdir /srv/{name}"
                     f" && truncate --size 16M /srv/{name}.img && mkfs.ext4 -q /srv/{name}.img")
            node.run("cibadmin", "--create", "--scope", "resources", "--xml-text", group(name, program))
        self.wait_where("mail-program", [node.name])
        self.wait_where("web-program", [node.name])
        self.settle()
        mail, web = (node.output(f"findmnt --noheadings --output options /srv/{name}").split(",") for name in ("mail", "web"))
        self.assertLessEqual({"data=journal", "noatime"}, set(mail))
        self.assertNotIn("data=journal", web)
