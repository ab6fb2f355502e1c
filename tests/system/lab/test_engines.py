"""A Compose project and a guest of libvirt on real mirrors."""

from tests.harness import lab as labs
from tests.harness.site import SECONDS, YES
from tests.harness.uml.service_machines import ServiceTest
from tests.system.package import guests

PROJECT = """\
services:
  app:
    image: localhost/app
    command: /busybox sh -c "echo started >>/rows/log; /busybox cp /rows/log /data; /busybox sync; exec /busybox sleep 9999"
    restart: unless-stopped
    stop_grace_period: 1s
    network_mode: none
    volumes: ["./data:/data", "rows:/rows"]
volumes: {rows: {}}
"""
IN_VOLUME = "docker run --rm --network none --volume app_rows:/rows localhost/app /busybox"
FIRST = f"--prefer node1 {YES}"
DOCKER_SETTINGS = '{"iptables": false, "bridge": "none", "storage-driver": "vfs"}'


class EnginesOnMirrors(ServiceTest):
    """Each service runs on node1 with local data, before one command gives it to the cluster."""

    kind = "lab-engines"

    def hosts(self, pattern: str) -> list[labs.Node]:
        """The nodes with such a process."""
        return [node for node in self.lab.nodes if node.run("pgrep", "--full", f"^{pattern}", check=False).returncode == 0]

    def fail_over(self, name: str, pattern: str, count_starts: str) -> None:
        """The program counts its starts in its data. The start on node2 adds to those on node1."""
        first, second = self.lab.nodes
        self.exits(0, f"systole service change {name} --prefer none {YES}")
        self.wait_healthy()
        self.assertEqual(self.hosts(pattern), [first])
        self.wait(lambda: int(first.run(count_starts).stdout) == 2, "the second start is counted")
        first.run("sync")
        self.cut_power(first)
        self.wait(lambda: second.run(count_starts, check=False).stdout.strip() == "3", "the third start is counted")
        self.wait_healthy()
        self.assertEqual(self.hosts(pattern), [second])
        self.exits(0, f"systole move {name} node1 {YES}")
        self.assertEqual(self.hosts(pattern), [first])

    def test_compose_project(self) -> None:
        """The project's file moves to the mirror with its data, and so does the volume in which it counts."""
        for node in self.lab.nodes:
            node.run(f"echo '{DOCKER_SETTINGS}' >/etc/docker/daemon.json; systemctl reset-failed; systemctl restart docker || "
                     "{ journalctl -n 20 -u docker -u containerd; false; }", timeout=SECONDS)
            node.run("tar -C /bin -c busybox | docker import - localhost/app", timeout=SECONDS)
        self.lab.nodes[0].put("/srv/app/compose.yml", PROJECT)
        self.exits(0, "cd /srv/app && docker-compose up -d")
        self.exits(0, f"systole service add app --mirror /dev/sdb,/srv/app --compose /srv/app/compose.yml {FIRST}")
        self.fail_over("app", "/busybox sleep 9999", "wc -l </srv/app/data/log")
        self.wait(lambda: self.lab.nodes[0].run("wc -l </srv/app/data/log").stdout.strip() == "4", "the fourth start is counted")
        self.deploy_carelessly()
        self.exits(0, f"systole stop app-compose {YES}")
        self.deploy_carelessly()
        self.exits(0, f"{IN_VOLUME} sh -c 'echo restored >>/rows/log'")
        self.exits(0, f"systole start app-compose {YES} && systole service remove app --keep-on node1 {YES}")
        self.exits(0, f"{IN_VOLUME} head -n 5 /rows/log", "started\n" * 4 + "restored\n")
        self.exits(0, f"{IN_VOLUME} touch /rows/log && cd /srv/app && docker-compose stop")

    def deploy_carelessly(self) -> None:
        """Root changes everything in the project's directory. The volume keeps its data, and a backup still finds them."""
        self.exits(0, "chown -R nobody /srv/app; rm -rf /srv/app/systole_data; cat /srv/app/systole_data/volumes/app_rows/log",
                   "started\n" * 4)
        self.exits(0, f"{IN_VOLUME} stat -c 'owner %u' /rows/log", "owner 0")

    def test_guest(self) -> None:
        """Only node1 knows the guest."""
        # QEMU reserves more memory for translated code than these machines have.
        for node in self.lab.nodes:
            node.run("echo vm.overcommit_memory=1 >/etc/sysctl.d/qemu.conf && sysctl --load /etc/sysctl.d/qemu.conf")
        self.lab.nodes[0].put("/srv/mail/disk.img", guests.BOOT_SECTOR)
        self.lab.nodes[0].put("/root/mail.xml", guests.definition("mail", "/srv/mail/disk.img").encode())
        self.exits(0, "truncate --size 1M /srv/mail/disk.img")
        self.exits(0, "virsh define /root/mail.xml && virsh autostart mail && virsh start mail")
        self.exits(0, f"systole service add mail --mirror /dev/sdc,/srv/mail --vm mail {FIRST}", "boots again when it moves")
        self.fail_over("mail", guests.qemu("mail"), "od -An -tu1 -j256 -N1 /srv/mail/disk.img")
        # Unlike those of the package tests, these guests have a scope, which systemd would kill at a shutdown.
        self.exits(0, "systemctl list-units --type scope", "machine-qemu")
        first, second = self.lab.nodes
        self.wait(lambda: first.run("od -An -tu1 -j256 -N2 /srv/mail/disk.img").stdout.split() == ["4", "2"],
                  "the guest has booted")
        first.run("systemctl poweroff", check=False)
        self.wait(lambda: second.run("od -An -tu1 -j256 -N2 /srv/mail/disk.img", check=False).stdout.split() == ["5", "3"],
                  "the guest has shut down cleanly, and has booted on node2")
