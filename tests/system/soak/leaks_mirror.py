"""The workload of `./dev soak leaks --mirror`: the processes that need systemd, DRBD or IPVS, from the packages."""

import contextlib
import pathlib
import time
from collections.abc import Iterator

from tests.harness import lab as labs
from tests.harness.site import SECONDS, YES
from tests.harness.uml import image
from tests.harness.uml.mirror_site import MirrorSite
from tests.system.soak import growth

UNIT = "[Service]\nExecStart=/bin/sleep infinity\n"
ADD = (f"systole service add files --mirror /dev/sdb,/srv/files --address 10.99.0.100 --unit files {YES}",
       f"systole service add www --balance 10.99.0.102:22 --to 10.99.0.254 {YES} --force")
LIST_PROGRAMS = "find $(dpkg --listfiles systole systole-cli-utils systole-common | grep ^/) -maxdepth 0 -type f -executable"
SCRAPE = """import pathlib, urllib.request
token = pathlib.Path("/var/lib/systole-dashboard/token").read_text().strip()
for path, word in (("/metrics", b"ha_cluster_corosync_quorate 1"), ("/api/v1/status", b"files")):
    request = urllib.request.Request("http://127.0.0.1:9664" + path, headers={"Authorization": "Bearer " + token})
    assert word in urllib.request.urlopen(request).read(), path
"""
SAMPLES_PER_ROUND = 5
FOLLOWING_SECONDS = 2 * SECONDS


class MirrorWorkload:
    """Each round writes to the mirror, verifies it, moves its service, and reads the dashboard. It also changes a file, if
    the last change has followed."""

    # The run fails if it does not find these, because its workload would have lost its purpose.
    needed_programs = ("systole-mirror", "systole-lvs-checker", "systole-observer", "systole-guard", "systole-dashboard",
                       "systole-corosync-metrics", "systole-tickler")

    def __init__(self, site: MirrorSite) -> None:
        self.site = site
        self.rounds = 0
        self.changes, self.changed_at = 0, 0.0
        self.sampler = growth.Sampler()
        site.add_witness()
        site.boot()
        library = growth.build_counter(site.directory)
        for node in site.nodes:
            node.put(f"/usr/lib/{library.name}", library.read_bytes())
            node.put("/etc/ld.so.preload", f"/usr/lib/{library.name}\n")
            node.put("/etc/systemd/system/files.service", UNIT)
            node.put("/srv/scrape.py", SCRAPE)
            self.sampler.prepare(node, node.output(LIST_PROGRAMS).split())
        # The long tolerance is for a busy host.
        site.create_cluster("--tolerate 20s")
        site.add_fence_devices()
        for command in ADD:
            site.nodes[0].run(command, timeout=3 * SECONDS)
        site.nodes[0].run("systemctl restart systole-dashboard")
        site.wait(lambda: site.nodes[0].succeeds("python3 /srv/scrape.py") and site.is_whole(), "the dashboard answers")

    def change_file(self) -> None:
        """Each node edits a file of its own, because a file that the nodes change in turns soon stops following."""
        turn = self.changes % 2
        node = self.site.nodes[turn]
        if self.changes and not node.succeeds(f"grep -qx {self.changes} /etc/change{1 - turn}.conf"):
            if time.monotonic() > self.changed_at + FOLLOWING_SECONDS:
                raise labs.LabError(f"change {self.changes} has not followed to {node.name}")
            return
        self.changes, self.changed_at = self.changes + 1, time.monotonic()
        node.run(f"echo {self.changes} >/etc/change{turn}.conf")

    def run_round(self) -> None:
        """The nodes take turns."""
        node = self.site.nodes[self.rounds % 2]
        node.run(f"systole move files {node.name} {YES}", timeout=SECONDS)
        node.run("head -c 4M /dev/urandom >/srv/files/data && sync /srv/files/data")
        self.change_file()
        node.run("systole mirror verify files --yes", timeout=SECONDS)
        self.rounds += 1
        for _ in range(SAMPLES_PER_ROUND):
            time.sleep(3)
            self.site.nodes[0].run("python3 /srv/scrape.py")
            self.sampler.sample(self.site.nodes)

    def run(self, seconds: float) -> None:
        """A node holds more while it serves, so a level needs a round with each role."""
        end = time.monotonic() + seconds
        for _ in self.site.nodes:
            self.run_round()
        while time.monotonic() < end:
            self.run_round()

    def summary(self) -> str:
        """What has been done so far."""
        return f"{self.rounds} rounds, {self.changes} changes of files"


@contextlib.contextmanager
def running(name: str, packages: pathlib.Path, work: pathlib.Path) -> Iterator[MirrorWorkload]:
    """Two user-mode Linux machines with the packages of a folder. `work` keeps their image."""
    made = image.install(sorted(packages.glob("systole*.deb")), work.resolve(), "lab-mirror")
    with MirrorSite.of_image(name, made) as site:
        yield MirrorWorkload(site)
