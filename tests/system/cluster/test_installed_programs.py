"""The installed tools share one file. Each must still be itself, however it is called."""

import os
import pathlib
import shutil
import tempfile
import unittest

from tests.harness import lab as labs


class InstalledPrograms(unittest.TestCase):
    """These tests need the installed tree, but no cluster."""

    def setUp(self):
        self.usr = pathlib.Path(os.environ["LAB_STAGE"]) / "usr"
        self.tool = self.usr / "sbin/crm_error"
        self.folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.folder)

    def assert_is_crm_error(self, *command, **options):
        """Only that tool explains an exit status."""
        self.assertEqual(labs.run(*command, "--exit", 0, **options).stdout.strip(), "OK")

    def test_each_name_selects_its_tool(self):
        tools = [path for path in self.tool.parent.iterdir() if path.samefile(self.tool)]
        self.assertGreater(len(tools), 10)
        for tool in tools:
            self.assertRegex(labs.run(tool, "--help").stdout, rf"(?im)(^|usage:)\s*{tool.name}\b")

    def test_symbolic_link_may_have_any_name(self):
        for name in ("mine", "cibadmin"):
            (self.folder / name).symlink_to(self.tool)
            self.assert_is_crm_error(self.folder / name)
            self.assert_is_crm_error("unshare", "--mount", "sh", "-c", 'mount -t tmpfs none /proc && "$0" "$@"',
                                     self.folder / name)

    def test_copy_may_have_a_suffix(self):
        self.assert_is_crm_error(shutil.copy(self.tool, self.folder / "crm_error.distrib"))

    def test_tool_starts_while_its_file_is_replaced(self):
        copy = shutil.copy(self.tool, self.folder)
        self.assert_is_crm_error("sh", "-c", 'exec 3<"$0" && rm "$0" && exec /proc/self/fd/3 "$@"', copy)

    def test_copy_with_an_unknown_name_does_not_guess(self):
        copy = shutil.copy(self.tool, self.folder / "mine")
        done = labs.run(copy, "--help", check=False)
        self.assertEqual(done.returncode, 127)
        self.assertIn("use a symbolic link", done.stdout)
        self.assert_is_crm_error("crm_error", executable=copy)

    def test_the_agents_of_a_failover_do_not_load_the_libraries_for_the_cib(self):
        """Loading them takes longer than the rest of a promotion."""
        for name in ("filesystem", "ip", "mirror"):
            libraries = labs.run("ldd", self.usr / "lib/ocf/resource.d/systole" / name).stdout
            self.assertIn("libc.so", libraries)
            self.assertNotRegex(libraries, "libxml2|libqb", name)

    def test_copy_of_an_agent_may_have_any_name(self):
        for name in ("filesystem", "ip", "mirror"):
            copy = shutil.copy(self.usr / "lib/ocf/resource.d/systole" / name, self.folder / "mine")
            self.assertIn(f'<resource-agent name="{name}"', labs.run(copy, "meta-data").stdout)
