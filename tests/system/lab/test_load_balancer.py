"""A load balancer in the kernel (IPVS) whose table ldirectord keeps, with web servers behind it."""

from tests.harness import recipe
from tests.system.lab.machine_test import ADDRESS, MachineTest, primitive

TABLE = f"""\
checktimeout=10
checkinterval=3
quiescent=no
virtual={ADDRESS}:80
    real=10.99.0.201:80 masq
    real=10.99.0.202:80 masq
    service=http
    request="/"
    receive="real"
    scheduler=rr
    protocol=tcp
"""
RESOURCES = ('<group id="balancer">' +
             primitive("address", "ocf:heartbeat:IPaddr2", ip=ADDRESS, cidr_netmask="24", nic="vec0") +
             primitive("table", "ocf:heartbeat:ldirectord", configfile="/etc/ldirectord.cf") + "</group>")


class WebServer(recipe.WebServer):
    """A server in a network of its own, which answers clients by way of the balancer."""

    def __init__(self, lab, number):
        super().__init__(lab, f"real{number}", f"{lab.subnet}.{200 + number}")
        self.run("ip", "route", "add", f"{lab.subnet}.254/32", "via", ADDRESS)


class LoadBalancer(MachineTest):
    def answering(self):
        """The names of the servers that answer to some requests."""
        return {self.lab.http_get(ADDRESS, 5) for _ in range(6)}

    def test_clients_are_served_again_after_the_power_cut_of_the_balancer(self):
        servers = [WebServer(self.lab, number) for number in (1, 2)]
        for server in servers:
            self.addCleanup(server.remove)
        for node in self.lab.nodes:
            (node.directory / "srv/ldirectord.cf").write_text(TABLE)
            node.run("cp /srv/ldirectord.cf /etc/ && modprobe ip_vs_rr && sysctl -q net.ipv4.ip_forward=1")
        self.configure(RESOURCES, "")
        self.wait(lambda: self.answering() == {"real1", "real2"}, "both web servers answer")

        serving = self.lab.node(self.where("address")[0])
        self.cut_power(serving)
        self.wait(lambda: self.answering() == {"real1", "real2"}, "both answer by way of the other balancer")
        servers[0].stop()
        self.wait(lambda: self.answering() == {"real2"}, "a dead web server is left out")
