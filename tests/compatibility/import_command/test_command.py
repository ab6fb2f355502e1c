"""The files and exit codes of `systole import`, and what the imported configurations do."""

import re
import socket
import stat
import threading
import xml.etree.ElementTree as ET

from tests.compatibility.import_command.case import BUILD, ImportCase, run

POOL = "virtual=192.0.2.1:80\n\treal=192.0.2.11 gate\n"

KEEPALIVED = """
vrrp_script haproxy {{
    script "/bin/true"
    weight {weight}
}}
vrrp_instance web {{
    interface eth0
    @a priority 110
    @b priority 100
    {more}
    virtual_ipaddress {{
        192.0.2.1/24
    }}
    track_script {{
        haproxy
    }}
}}
"""


class Files(ImportCase):
    """What the command writes."""

    def test_only_the_owner_can_read_secrets(self):
        self.write("ha.cf", "node a b\nstonith_host * baytech 192.0.2.9 admin hunter2\n")
        self.write("out/cib.xml", "old").chmod(0o644)
        self.convert("haresources", self.write("haresources", "a 192.0.2.1\n"))
        files = {path.name: (stat.S_IMODE(path.stat().st_mode), "hunter2" in path.read_text())
                 for path in self.cib.parent.iterdir()}
        self.assertEqual(files, {"cib.xml": (0o600, True), "corosync.conf": (0o644, False), "report.txt": (0o644, False)})

    def test_existing_files_are_kept(self):
        self.write("out/report.txt", "mine")
        self.assertEqual(self.try_import("ldirectord", self.write("l.cf", POOL)).returncode, 73)
        self.assertEqual({path.name: path.read_text() for path in self.cib.parent.iterdir()}, {"report.txt": "mine"})

    def test_a_failure_writes_nothing(self):
        pool = self.write("l.cf", POOL)
        for code, words in ((64, ("mon", pool)), (64, ("ldirectord",)), (64, ("ldirectord", pool, "--node", "a b")),
                            (65, ("lvs.cf", pool)), (65, ("keepalived", self.write("k", "include ./k\n"))),
                            (65, ("keepalived", self.write("folder", "include .\n"))),
                            (66, ("ldirectord", self.folder / "missing"))):
            done = self.try_import(*words)
            self.assertEqual((done.returncode, done.stdout), (code, ""), done.stderr)
            self.assertFalse(self.cib.parent.exists())

    def test_includes_are_found_below_the_root(self):
        self.write("copy/etc/keepalived/conf.d/web.conf", "virtual_server 192.0.2.1 80 {\n}\n")
        self.convert("keepalived", self.write("k", "include /etc/keepalived/conf.d/*.conf\n"), "--root", self.folder / "copy")
        self.assertIn("192.0.2.1:80", self.cib.read_text())


class Commands(ImportCase):
    """The agents run what the source said, and nothing else."""

    def primitive(self, name):
        """An imported primitive."""
        return ET.parse(self.cib).find(f".//primitive[@id='{name}']")

    def test_arguments_reach_a_script_unchanged(self):
        script = self.write("app", '#!/bin/sh\nprintf "%s\\n" "$@" >"$0.arguments"\necho running\n')
        script.chmod(0o755)
        arguments = ["$(false)", "it's", '"<&>"', "a;b", "*", "\\n", "`false`"]
        self.write("ha.cf", "node a b\n")
        self.convert("haresources", self.write("haresources", "::".join([f"a {script}", *arguments])))
        self.assertEqual(self.call_agent(self.primitive("app"), "monitor").returncode, 0)
        self.assertEqual((self.folder / "app.arguments").read_text().splitlines(), [*arguments, "status"])

    def test_a_hook_that_hangs_does_not_fail_the_start_or_the_stop(self):
        hook = self.write("hook", '#!/bin/sh\necho "$3" >>"$0.trace"\nexec sleep 1000\n')
        hook.chmod(0o755)
        self.convert("keepalived", self.write("keepalived.conf", f"vrrp_instance V {{\nnotify {hook}\n}}\n"))
        self.cib.write_text(self.cib.read_text().replace("-k 5 60 ", "-k 5 2 "))
        for name, action in (("V-notify-node", "start"), ("V-notify-node", "stop")):
            self.assertEqual(self.call_agent(self.primitive(name), action).returncode, 0)
        self.assertEqual((self.folder / "hook.trace").read_text().split(), ["BACKUP", "STOP"])

    def test_a_failover_service_is_checked_by_its_answer(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            self.convert("lvs.cf", self.write("lvs.cf", f"""primary = a\nservice = fos\nfailover ftp {{
                address = 192.0.2.1 eth0:1\nport = {server.getsockname()[1]}\nsend = "it's me\\r\\n"\nexpect = "220 (ok)"
                start_cmd = "/bin/true"\nstop_cmd = "/bin/true"\n}}"""))
            # The test's server stands in for the floating address.
            self.cib.write_text(self.cib.read_text().replace("/tcp/192.0.2.1/", "/tcp/127.0.0.1/"))
            requests = []

            def answer(text):
                with server.accept()[0] as connection:
                    requests.append(connection.makefile("rb").readline())
                    connection.sendall(text)
            server.settimeout(60)
            for action, text, code in (("start", b"220 (ok) ready\r\n", 0), ("monitor", b"500 no\r\n", 1)):
                thread = threading.Thread(target=answer, args=(text,))
                thread.start()
                self.assertEqual(self.call_agent(self.primitive("ftp-check"), action).returncode, code)
                thread.join()
        self.assertEqual(requests, [b"it's me\r\n"] * 2)


class Placement(ImportCase):
    """Where the policy engine puts an imported address, on the nodes a and b."""

    def place(self, attributes, holder=None):
        """The node that gets the address. `attributes` has a pair of values for each name; `holder` has the address now."""
        tree = ET.parse(self.cib)
        tree.getroot().set("have-quorum", "1")
        for number, name in enumerate("ab"):
            ET.SubElement(tree.find("configuration/nodes"), "node", id=str(number + 1), uname=name)
            state = ET.SubElement(tree.find("status"), "node_state", id=str(number + 1), uname=name, in_ccm="true",
                                  crmd="online", join="member", expected="member")
            pairs = ET.SubElement(ET.SubElement(state, "transient_attributes", id=name), "instance_attributes", id=f"s-{name}")
            for key, values in attributes.items():
                ET.SubElement(pairs, "nvpair", id=f"s-{name}-{key}", name=key, value=str(values[number]))
            if name == holder:
                history = ET.SubElement(ET.SubElement(ET.SubElement(state, "lrm", id=name), "lrm_resources"), "lrm_resource",
                                        {"id": "ip-192-0-2-1", "class": "ocf", "provider": "systole", "type": "ip"})
                ET.SubElement(history, "lrm_rsc_op", {"id": "last", "operation": "start", "call-id": "2", "rc-code": "0",
                                                      "op-status": "0", "interval": "0", "crm_feature_set": "3.16.1"})
        tree.write(self.folder / "state.xml")
        done = run(BUILD / "bin/crm_simulate", "--simulate", "--xml-file", self.folder / "state.xml")
        self.assertEqual(done.returncode, 0, done.stderr)
        return re.findall(r"ip-192-0-2-1\s+\(ocf:systole:ip\):\s+(.*)", done.stdout)[-1].strip()

    def import_keepalived(self, weight, more=""):
        """Node a has the priority 110, and node b 100."""
        self.convert("keepalived", self.write("k", KEEPALIVED.format(weight=weight, more=more)), "-N", "a", "-N", "b")

    def test_weights_change_the_priority(self):
        for weight, script, expected in ((-20, (1, 1), "a"), (-20, (0, 1), "b"), (-5, (0, 1), "a"), (-200, (0, 0), "a"),
                                         (20, (0, 1), "b"), (5, (0, 1), "a"), ("20 reverse", (1, 0), "b"), (0, (0, 1), "b")):
            with self.subTest(weight=weight, script=script):
                self.import_keepalived(weight)
                self.assertEqual(self.place({"link-eth0": (1, 1), "haproxy": script}, "b"), f"Started {expected}")

    def test_nopreempt_moves_only_after_a_fault(self):
        self.import_keepalived(0, "nopreempt")
        for link, expected in (((1, 1), "Started b"), ((1, 0), "Started a"), ((0, 0), "Stopped")):
            self.assertEqual(self.place({"link-eth0": link, "haproxy": (1, 1)}, "b"), expected)

    def test_auto_failback_and_ipfail(self):
        for failback, ping, expected in (("on", (1000, 1000), "a"), ("off", (1000, 1000), "b"), ("on", (0, 1000), "b"),
                                         ("off", (1000, 0), "a"), ("off", (0, 0), "b")):
            with self.subTest(failback=failback, ping=ping):
                self.write("ha.cf", f"node a b\nauto_failback {failback}\nping 192.0.2.254\nrespawn hacluster /lib/ipfail\n")
                self.convert("haresources", self.write("haresources", "a 192.0.2.1\n"))
                self.assertEqual(self.place({"ping": ping}, "b"), f"Started {expected}")
