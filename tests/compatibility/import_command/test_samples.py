"""Every sample configuration of Debian's heartbeat, ldirectord and keepalived converts, or is refused for a listed reason."""

import gzip
import re

from tests.compatibility.import_command.case import ROOT, ImportCase

# The samples that are refused, and a part of the message. The manual must list that part.
REFUSED = {
    "doc/heartbeat/haresources": "there is nothing to convert",
    "etc/ha.d/ldirectord.cf": "there is nothing to convert",
    "keepalived.conf.conditional_conf": "another network namespace",
    # Its checks are redirections of bash, from the time when keepalived ran scripts with a shell.
    "keepalived.conf.vrrp.localcheck": "not shell syntax",
    # Its sync group has a syntax that keepalived itself no longer reads.
    "keepalived.conf.vrrp.lvs_syncd": "unknown directive in this place",
}


def text_of(path):
    """The text of a file that may be compressed."""
    return gzip.decompress(path.read_bytes()).decode() if path.suffix == ".gz" else path.read_text()


class Samples(ImportCase):
    """The packages are unpacked in build/, not installed."""

    def samples(self, package, pattern):
        """The files of a package that match a pattern; there must be some."""
        found = sorted((ROOT / "build" / package).glob(pattern))
        self.assertTrue(found, f"./dev test unpacks Debian's {package} into build/{package}")
        return found

    def check_sample(self, kind, path, *words):
        """Returns the report. A sample that must be refused is then imported with --lenient, if that can help."""
        reason = next((reason for name, reason in REFUSED.items() if str(path).removesuffix(".gz").endswith(name)), None)
        if reason is None:
            return self.convert(kind, path, *words)
        done = self.try_import(kind, path, *words, "--force")
        self.assertEqual(done.returncode, 65, done.stderr)
        self.assertIn(reason, done.stderr)
        self.assertIn(reason, (ROOT / "doc/admin/import.md").read_text())
        return self.convert(kind, path, *words, "--lenient") if "--lenient" in done.stderr else None

    def assert_reports_every_line(self, report, path, comments):
        """Each line with more than a comment or a brace has an entry."""
        reported = {entry["line"] for entry in report["directives"] if entry["file"] == str(path)}
        lines = [re.split(f"[{comments}]", line)[0] for line in text_of(path).splitlines()]
        missing = [f"{number}: {line}" for number, line in enumerate(lines, 1)
                   if line.strip(" \t{}") and number not in reported and not lines[number - 2].rstrip().endswith("\\")]
        self.assertEqual(missing, [])

    def test_keepalived(self):
        for path in self.samples("keepalived", "**/keepalived.conf*"):
            if "man" in path.parts[-3:] or path.name.startswith(("keepalived.conf.SYNOPSIS", "keepalived.config-opts")):
                continue
            with self.subTest(path.name):
                if report := self.check_sample("keepalived", path, "--node", "high", "--node", "low"):
                    self.assert_reports_every_line(report, path, "#!")

    def test_ldirectord(self):
        for path in self.samples("ldirectord", "**/ldirectord.cf*"):
            with self.subTest(str(path)):
                if report := self.check_sample("ldirectord", path):
                    self.assert_reports_every_line(report, path, "#")

    def test_the_examples_in_the_comments_of_ldirectord(self):
        text = text_of(self.samples("ldirectord", "**/examples/ldirectord.cf*")[0])
        sections = re.findall(r"^#virtual6? ?=.*\n(?:#\t.*\n)+", text, re.MULTILINE)
        self.assertGreater(len(sections), 10)
        for section in sections:
            with self.subTest(section):
                # One example has a doubled colon before its ports.
                path = self.write("ldirectord.cf", re.sub("^#", "", section, flags=re.MULTILINE).replace("::5060", ":5060"))
                report = self.convert("ldirectord", path, "--resolve", "sql01=192.0.2.1", "--resolve", "sql03=192.0.2.3")
                self.assert_reports_every_line(report, path, "#")

    def test_heartbeat(self):
        haresources, ha_cf = (self.samples("heartbeat", f"**/doc/heartbeat/{name}*")[0] for name in ("haresources", "ha.cf"))
        self.check_sample("haresources", haresources, ha_cf)

    def test_the_examples_in_the_comments_of_heartbeat(self):
        haresources, ha_cf = (text_of(self.samples("heartbeat", f"**/doc/heartbeat/{name}*")[0])
                              for name in ("haresources", "ha.cf"))
        settings = self.write("ha.cf", re.sub("^#(?=[a-z])", "", ha_cf, flags=re.MULTILINE) + "node just.linux-ha.org node1\n")
        self.write("etc/ha.d/conf/stonith.baytech", "10.0.0.3 mylogin mysecretpassword\n")
        lines = re.findall(r"^#((?:just\.linux-ha\.org|node1)\s.*)", haresources, re.MULTILINE)
        self.assertGreater(len(lines), 3)
        for line in lines:
            with self.subTest(line):
                report = self.convert("haresources", self.write("haresources", line), "--root", self.folder)
                self.assert_reports_every_line(report, settings, "#")
                self.assertNotIn("mysecretpassword", str(report))
