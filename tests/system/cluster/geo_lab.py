"""Labs with networks of their own that a router connects."""

from tests.harness import lab as labs

BOOT_SECONDS = 120


class RoutedNode(labs.Node):
    """A node with the manual's address, a default route and sshd."""

    def __init__(self, lab, number):
        super().__init__(lab, number)
        self.address = f"{lab.subnet}.{10 + number}"

    def make_network(self):
        super().make_network()
        labs.run("ip", "-n", self.netns, "route", "add", "default", "via", f"{self.lab.subnet}.254")

    def programs(self):
        return {**super().programs(), "LAB_COROSYNC": "no" if self.lab.manager == "none" else "yes"}

    def boot(self):
        """Powers the machine on, unless it runs, and waits until it has its own file systems."""
        self.start()
        labs.wait_until(lambda: self.run("test -e /run/power/socket", check=False).returncode == 0, BOOT_SECONDS,
                        f"{self.netns} has booted")
        self.run(": >/etc/resolv.conf")  # the host's name servers are not in the lab
        self.run("mkdir -p /run/sshd; [ -e /run/sshd.pid ] || /usr/sbin/sshd")


class Location(labs.Lab):
    """Two machines in the network 10.`number`.0.0/24. Its switch is also their router."""

    def __init__(self, name, number, **options):
        super().__init__(f"{name}-{number}", count=2, **options)
        self.number = number
        self.subnet = f"10.{number}.0"
        self.nodes = [RoutedNode(self, each) for each in (1, 2)]

    def create(self):
        super().create()
        self.forward(True)

    def connect(self, site):
        """Links a site to this location, which routes between all sites that are linked to it."""
        link, own, other = f"wan{site.number}", f"10.0.{site.number}.1", f"10.0.{site.number}.2"
        labs.run("ip", "-n", self.switch, "link", "add", link, "type", "veth", "peer", "name", link, "netns", site.switch)
        ends = ((self.switch, own, f"{site.subnet}.0/24", other), (site.switch, other, "10.0.0.0/8", own))
        for switch, address, network, gateway in ends:
            labs.run("ip", "-n", switch, "address", "add", f"{address}/30", "dev", link)
            labs.run("ip", "-n", switch, "link", "set", link, "up")
            labs.run("ip", "-n", switch, "route", "add", network, "via", gateway)

    def forward(self, enabled):
        """Cuts the location off from all others, or connects it again. Packets are dropped without an answer."""
        labs.run("ip", "netns", "exec", self.switch, "sh", "-c", f"echo {int(enabled)} >/proc/sys/net/ipv4/ip_forward")
