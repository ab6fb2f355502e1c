"""The alert agents write mails that a mail server accepts, and traps that a real snmptrapd accepts."""

import email
import os
import pathlib
import shutil
import socket
import subprocess
import tempfile
import time
import unittest

AGENTS = pathlib.Path(__file__).resolve().parents[4] / "agents/alerts"
RECEIVER = shutil.which("snmptrapd", path=f"{os.defpath}:/usr/sbin")
DEFAULT_ENGINE, OWN_ENGINE = "0x80007fd30473797374", "0x8000000001020304"
USER = "-l authNoPriv -a SHA -u ann -A opensesame"


class Mail(unittest.TestCase):
    """RFC 5322 allows 998 bytes in a line, and Debian's Exim does not deliver a mail with a longer one."""

    def test_a_long_text_is_folded_and_stays_complete(self):
        script = (AGENTS / "alert_smtp.sh.sample").read_text().replace("/usr/sbin/sendmail", "cat #")
        for text in (" ".join(f"/srv/bücher/{number}" for number in range(200)), "x" * 3000):
            alert = {"CRM_alert_kind": "configuration", "CRM_alert_desc": text, "CRM_alert_recipient": "ann"}
            mail = subprocess.run(["sh", "-c", script], env={**os.environ, **alert}, check=True, capture_output=True).stdout
            self.assertLessEqual(max(map(len, mail.splitlines())), 998)
            message = email.message_from_string(mail.decode())
            self.assertEqual(message.keys(), ["From", "To", "Subject"])
            self.assertRegex(message["Subject"], r"\Acluster: (/srv/bücher/0|x).*\.\.\.\Z")
            self.assertIn(f"\ndesc={text}\n", message.get_payload().replace("\n ", ""))


@unittest.skipUnless(RECEIVER and shutil.which("snmptrap"), "needs the packages snmp and snmptrapd")
class Traps(unittest.TestCase):
    """A receiver of version 3 knows a sender by its engine id, and drops a trap whose engine time has gone back."""

    def setUp(self):
        # pylint: disable=consider-using-with  # enterContext() closes them.
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        with socket.socket(type=socket.SOCK_DGRAM) as probe:
            probe.bind(("127.0.0.1", 0))
            self.address = f"127.0.0.1:{probe.getsockname()[1]}"
        engines = (f"-e {DEFAULT_ENGINE}", f"-e {OWN_ENGINE}", "")
        users = "".join(f"createUser {engine} ann SHA opensesame\n" for engine in engines)
        (self.folder / "conf").write_text(f"{users}authUser log ann\n")
        (self.folder / "log").touch()
        receiver = self.enterContext(subprocess.Popen(
            [RECEIVER, "-f", "-C", "-c", "conf", "-m", "", "-n", "-Lf", "log", f"udp:{self.address}"], cwd=self.folder,
            env={"SNMP_PERSISTENT_DIR": str(self.folder / "receiver")}))
        self.addCleanup(receiver.terminate)
        self.await_log("NET-SNMP version")

    def await_log(self, text):
        """Fails unless the receiver logs the text."""
        deadline = time.monotonic() + 20
        while text not in (self.folder / "log").read_text():
            self.assertLess(time.monotonic(), deadline, f"the receiver has not logged '{text}'")
            time.sleep(0.05)

    def send(self, text, options):
        """Like the cluster's user, the sender keeps no state between two traps."""
        alert = {"CRM_alert_kind": "fencing", "CRM_alert_desc": text, "CRM_alert_recipient": self.address, "trap_version": "3",
                 "trap_options": f"{USER} {options}", "SNMP_PERSISTENT_DIR": tempfile.mkdtemp(dir=self.folder)}
        subprocess.run(["sh", AGENTS / "alert_snmp.sh.sample"], env={**os.environ, **alert}, check=True, capture_output=True)
        self.await_log(text)

    def test_the_engine_id_has_a_default(self):
        self.send("first trap", "")
        self.send("second trap", "")

    def test_a_trap_arrives_after_a_reboot(self):
        # By itself, snmptrap sends the first boot and the machine's uptime.
        self.send("after a long uptime", f"-e {OWN_ENGINE} -Z 1,2000000000")
        self.send("after the reboot", f"-e{OWN_ENGINE}")

    def test_an_inform_uses_the_engine_of_the_receiver(self):
        self.send("an inform", "-Ci")


if __name__ == "__main__":
    unittest.main()
