"""The README's cluster on Debian's own kernels."""

from tests.harness import examples
from tests.harness import lab as labs
from tests.harness.qemu.cluster import NAMES, sudo
from tests.harness.site import SECONDS
from tests.system.stock.case import StockTest


class System(StockTest):
    """The set-up has already compared the output of the first two commands with the README."""

    def test_the_readme_gives_a_healthy_cluster_under_apparmor(self):
        names = NAMES | {"cluster-node1": "cluster-node1", self.primary.name: "node1", self.standby.name: "node2"}
        examples.follow("recipes/mail.md#healthy", self.primary.ask, names=names, seconds=60)
        # The guests have one network, and a busy host can delay them.
        self.assertIn("0 errors, 0 warnings", sudo(self.primary, "systole check --ignore single-link --ignore near-miss"))
        for guest in self.cluster.guests:
            self.assertRegex(guest.output("uname -r"), r"^6\.12\..*deb13")
            self.assertEqual(guest.output("systemctl is-active apparmor systemd-udevd").split(), ["active", "active"])
            self.assertEqual(guest.output("systemctl --failed --no-legend"), "")
            self.assertNotIn('apparmor="DENIED"', guest.output("dmesg"))
        for node in self.nodes:
            self.assertIn("+deb13", node.output("dpkg-query --show systole"))
        self.assert_whole()

    def test_a_node_with_the_backports_kernel_catches_up_and_takes_over(self):
        self.standby.shut_down()
        self.assert_serves(self.primary)
        self.standby.choose_kernel("backports")
        self.standby.start()
        self.standby.wait_for_boot()
        stable, backports = (node.output("uname -r") for node in (self.primary, self.standby))
        print(f"The kernels are {stable} and {backports}.", flush=True)
        self.assertNotEqual(backports.split(".")[:2], stable.split(".")[:2])
        self.assert_whole(self.standby)
        self.primary.kill()
        self.assert_serves(self.standby)

    def test_a_kernel_without_drbd_is_a_problem(self):
        sudo(self.primary, f"systole cluster stop {self.standby.name}")
        self.standby.run("rmmod drbd && rm $(modinfo --filename drbd)")
        self.standby.run("systemctl start pacemaker")
        reason = f"The kernel {self.standby.output('uname -r')} cannot run the mirror"
        labs.wait_until(lambda: any(reason in each["message"] for each in self.primary.status().get("problems", [])), SECONDS,
                        lambda: f"the status names the kernel:\n{self.primary.ask('systole status')}", 3)
        self.assert_serves(self.primary)
