"""ocf:systole:ip and ocf:systole:lvs-realserver on the real kernel, in two network namespaces."""

import concurrent.futures
import json
import os
import shutil
import subprocess
import tempfile
import time
import unittest

from tests.harness import lab as labs
from tests.harness.cluster import ClusterTest

V4, V6 = "192.0.2.10", "2001:db8::10"


class NativeNetwork(unittest.TestCase):  # pylint: disable=too-many-public-methods  # They are tests.
    """Runs the agents in the namespace `node`, and observes them from `peer` on the same link."""

    def setUp(self):
        self.state = tempfile.mkdtemp()
        self.addCleanup(shutil.rmtree, self.state)
        self.node, self.peer = (f"native{os.getpid()}-{name}" for name in ("node", "peer"))
        for space in (self.node, self.peer):
            subprocess.run(["ip", "netns", "add", space], check=True)
            self.addCleanup(subprocess.run, ["ip", "netns", "del", space], check=True)
        self.shell(self.node, f"ip link add eth0 address 02:00:00:00:00:01 type veth peer eth0 netns {self.peer}")
        for host, space in enumerate((self.node, self.peer), 1):
            self.shell(space, f"ip link set lo up; ip link set eth0 up; ip address add 192.0.2.{host}/24 dev eth0;"
                              f"ip address add 2001:db8::{host}/64 dev eth0 nodad")
        for space in (self.node, self.peer):
            self.wait(lambda space=space: "fe80" in self.shell(space, "ip address show eth0"))

    def shell(self, space, command):
        """Runs a command in a namespace and returns its output."""
        return subprocess.run(["ip", "netns", "exec", space, "sh", "-ec", command], check=True, text=True,
                              stdout=subprocess.PIPE).stdout.strip()

    def wait(self, condition):
        """Waits until the condition holds."""
        deadline = time.monotonic() + 30
        while not condition():
            self.assertLess(time.monotonic(), deadline, "the condition never held")
            time.sleep(0.02)

    def expect(self, code, action, agent="ip", instance="r", **parameters):
        """Runs an action, checks its exit status and returns its error output."""
        environment = {"PATH": os.environ["PATH"], "HA_RSCTMP": self.state, "OCF_RESOURCE_INSTANCE": instance,
                       **{f"OCF_RESKEY_{name}": value for name, value in parameters.items()}}
        path = f"{os.environ['LAB_STAGE']}/usr/lib/ocf/resource.d/systole/{agent}"
        done = subprocess.run(["ip", "netns", "exec", self.node, path, action], env=environment, text=True,
                              capture_output=True, check=False, timeout=60)
        self.assertEqual(done.returncode, code, f"{action} {parameters}: {done.stderr}")
        return done.stderr

    def holders(self, address):
        """The node's interfaces that have the address."""
        return [link["ifname"] for link in json.loads(self.shell(self.node, "ip -j address"))
                if any(entry["local"] == address for entry in link["addr_info"])]

    def answers(self, address, seconds=20):
        """Whether the peer's connection to a closed port of the address is refused in time."""
        return "refused" in self.shell(self.peer, f"LC_ALL=C timeout {seconds} bash -c ': </dev/tcp/{address}/9' 2>&1 || :")

    def test_starts_announces_and_stops(self):
        for address in (V4, V6):
            self.shell(self.peer, f"ip neigh replace {address} dev eth0 lladdr 02:00:00:00:00:99 nud stale")
            self.expect(7, "monitor", ip=address)
            for action in ("validate-all", "start", "start", "monitor"):
                self.expect(0, action, ip=address)
            self.assertEqual(self.holders(address), ["eth0"])
            self.wait(lambda a=address: "02:00:00:00:00:01" in self.shell(self.peer, f"ip neigh show {a}"))
            for action in ("stop", "stop"):
                self.expect(0, action, ip=address)
            self.assertEqual(self.holders(address), [])

    def test_both_agents_pass_the_agent_tester(self):
        stage = os.environ["LAB_STAGE"]
        for agent, parameters in (("ip", f"ip={V4}"), ("ip", f"ip={V6} vmac=auto"), ("lvs-realserver", f"ip={V4},{V6}")):
            done = self.shell(self.node, f"{stage}/usr/sbin/systole agent test --strict --env HA_RSCTMP={self.state} "
                                      f"{stage}/usr/lib/ocf/resource.d/systole/{agent} {parameters} 2>&1 || echo rejected")
            self.assertNotIn("rejected", done, done)

    def test_background_announcements_end_with_the_address(self):
        self.expect(0, "start", ip=V4, arp_count="1000", arp_interval="60000")
        self.expect(0, "stop", ip=V4)
        # The stop does not wait for the kernel to close the socket of an exiting process. One that lives on sleeps for a minute.
        self.wait(lambda: not subprocess.check_output(["ip", "netns", "pids", self.node]))

    def test_refuses_an_address_that_another_machine_has(self):
        self.shell(self.peer, f"ip address add {V4}/24 dev eth0; ip address add {V6}/64 dev eth0 nodad")
        for address in (V4, V6):
            self.assertIn("is in use by", self.expect(1, "start", ip=address, collision_timeout="5s"))
            self.assertEqual(self.holders(address), [])

    def test_fails_without_a_carrier(self):
        self.expect(0, "start", ip=V4)
        self.shell(self.peer, "ip link set eth0 down")
        self.assertIn("no carrier", self.expect(1, "monitor", ip=V4, carrier_grace="100ms"))
        self.expect(0, "monitor", ip=V4, check_carrier="false")
        self.expect(0, "stop", ip=V4)
        self.expect(1, "start", ip=V4)

    def test_a_recurring_monitor_puts_back_only_an_address_that_was_started(self):
        for address in (V4, V6):
            self.expect(0, "start", ip=address)
            self.shell(self.node, f"ip address flush dev eth0 to {address}")
            self.expect(0, "monitor", ip=address, CRM_meta_interval="10000")
            self.assertTrue(self.answers(address))
            self.shell(self.node, f"ip address flush dev eth0 to {address}")
            for interval in ("0", "10000"):
                self.expect(7, "monitor", ip=address, CRM_meta_interval=interval)
            self.assertEqual(self.holders(address), [])

    def test_a_monitor_moves_the_address_behind_the_nodes_own_and_keeps_its_routes(self):
        hosted = {"ip": "203.0.113.50", "cidr_netmask": "32", "nic": "eth0", "instance": "hosted"}
        self.expect(0, "start", ip=V4, iflabel="web")
        self.expect(0, "start", **hosted)
        self.shell(self.node, "echo 1 >/proc/sys/net/ipv4/conf/eth0/promote_secondaries; ip address del 192.0.2.1/24 dev eth0;"
                              "ip address add 192.0.2.1/24 dev eth0; ip route add default via 10.0.0.1 dev eth0 onlink;"
                              f"ip route add 198.51.100.0/24 via 192.0.2.2 src {V4}")
        self.assertIn(f"src {V4} ", self.shell(self.node, "ip route get 192.0.2.2"))
        for _ in range(2):
            self.expect(0, "monitor", ip=V4, CRM_meta_interval="10000")
            self.expect(0, "monitor", **hosted, CRM_meta_interval="10000")
        for target, source in (("192.0.2.2", "192.0.2.1"), ("10.1.1.1", "192.0.2.1"), ("198.51.100.1", V4)):
            self.assertIn(f"src {source} ", self.shell(self.node, f"ip route get {target}"))
        self.assertIn("secondary eth0:web", self.shell(self.node, "ip address show eth0"))
        self.expect(0, "stop", ip=V4)
        self.assertEqual((self.holders(V4), self.holders("192.0.2.1")), ([], ["eth0"]))

    def test_enables_the_interface_only_if_it_may(self):
        self.shell(self.node, "ip link set eth0 down")
        self.assertIn("eth0 is down", self.expect(1, "start", ip=V4, nic="eth0", cidr_netmask="24", enable_interface="false"))
        self.assertEqual(self.holders(V4), [])
        self.expect(0, "start", ip=V4, nic="eth0", cidr_netmask="24")

    def test_keeps_its_claims_on_a_full_file_system(self):
        labs.run("mount", "-t", "tmpfs", "-o", "size=4k", "tmpfs", self.state)
        self.addCleanup(labs.run, "umount", "--lazy", self.state)
        labs.run("fallocate", "--length=4k", f"{self.state}/filler")
        self.expect(0, "start", ip=V4, nic="eth0")
        self.expect(7, "monitor", instance="other", ip=V4)
        self.expect(0, "stop", ip=V4, nic="eth0")
        self.assertEqual(self.holders(V4), [])

    def test_stop_keeps_the_other_addresses_of_the_network(self):
        self.shell(self.node, "for c in all eth0; do echo 0 >/proc/sys/net/ipv4/conf/$c/promote_secondaries; done")
        for address in ("198.51.100.1", "198.51.100.2"):
            self.expect(0, "start", ip=address, nic="eth0", cidr_netmask="255.255.255.0", iflabel="web")
        self.expect(0, "stop", ip="198.51.100.1", nic="eth0")
        self.assertEqual(self.holders("198.51.100.2"), ["eth0"])

    def test_an_address_on_another_interface_fails_the_monitor_and_is_stopped(self):
        self.shell(self.node, "ip link add eth1 type veth peer eth2; ip link set eth1 up; ip link set eth2 up")
        for address in (V4, V6):
            self.shell(self.node, f"ip address add {address} dev eth1; ip address add {address} dev lo")
            for action in ("monitor", "start"):
                self.assertIn("is on eth1", self.expect(1, action, ip=address, nic="eth0"))
            self.expect(0, "stop", ip=address, nic="eth0")
            self.assertEqual(self.holders(address), ["lo"])

    def test_start_follows_a_rule_although_the_address_and_its_neighbours_have_other_routes(self):
        self.shell(self.node, "ip link add eth1 type veth peer eth2; ip link set eth1 up; ip link set eth2 up")
        for family, stem, network in (("-4", "192.0.2.", "192.0.2.0/24"), ("-6", "2001:db8::", "2001:db8::/64")):
            # For IPv4, the neighbour 255 is the broadcast address.
            commands = [f"route add {network} dev eth1 table 100", f"rule add to {network} table 100",
                        *(f"address add {stem}{host} dev lo" for host in (10, 11, 20, 30, 31, 32, 33, 254)),
                        f"route add {stem}21 dev eth0 table 100", f"route add blackhole {stem}22 table 100",
                        f"route add {stem}40 dev eth0 table 100", f"address add {stem}41 dev eth0"]
            self.shell(self.node, ";".join(f"ip {family} {command}" for command in commands))
            for host in (10, 20, 32, 40, 254):
                with self.subTest(address=f"{stem}{host}"):
                    self.expect(0, "start", instance=f"r{family}-{host}", ip=f"{stem}{host}", arp_count="1")
                    self.assertEqual(set(self.holders(f"{stem}{host}")) - {"lo"}, {"eth1"})

    def test_a_link_local_or_hidden_address_belongs_only_to_its_interface(self):
        self.shell(self.node, "ip link add eth1 type veth peer eth2")
        for address, nic in (("fe80::10", "eth0"), (V4, "lo")):
            self.shell(self.node, f"ip address add {address} dev eth1")
            self.expect(7, "monitor", ip=address, nic=nic)
            self.expect(0, "stop", ip=address, nic=nic)
            self.assertEqual(self.holders(address), ["eth1"])

    def test_a_wrong_parameter_does_not_hide_the_address(self):
        for parameters in ({"nic": "eth0:1"}, {"nic": "no such/name"}, {"ip": V4 + "/24"}, {"cidr_netmask": "wide"}):
            self.shell(self.node, f"ip address add {V4}/24 dev eth0 label eth0:1")
            self.expect(int(" " in parameters.get("nic", "")), "monitor", **{"ip": V4} | parameters)
            self.expect(0, "stop", **{"ip": V4} | parameters)
            self.assertEqual(self.holders(V4), [])
        self.expect(0, "start", agent="lvs-realserver", ip=V4)
        self.expect(0, "monitor", agent="lvs-realserver", ip=f"{V4} typo")
        self.expect(0, "stop", agent="lvs-realserver", ip=f"{V4} typo")
        self.assertEqual(self.holders(V4), [])

    def test_the_nodes_own_address_is_refused_and_kept(self):
        self.shell(self.node, "ip route add default via 192.0.2.254")
        for parameters in ({}, {"cidr_netmask": "32"}, {"nic": "eth0", "cidr_netmask": "24"}):
            self.assertIn("own address", self.expect(2, "start", ip="192.0.2.1", **parameters))
            self.expect(7, "monitor", ip="192.0.2.1", **parameters)
            self.expect(0, "stop", ip="192.0.2.1", **parameters)
        self.assertEqual(self.holders("192.0.2.1"), ["eth0"])
        self.assertIn("192.0.2.254", self.shell(self.node, "ip route show default"))

    def test_an_address_that_an_earlier_release_started_is_the_resources(self):
        """Only the list of announcers tells it from the node's own, because the default route depends on it."""
        self.shell(self.node, "ip address add 198.51.100.1/24 dev eth0; ip route add default via 198.51.100.254")
        with open(f"{self.state}/systole-ip-r", "w", encoding="ascii") as file:
            file.write("systole-ip-announcers 1\n4711 1234\n")
        for action in ("monitor", "stop"):
            self.expect(0, action, ip="198.51.100.1", nic="eth0", cidr_netmask="24")
        self.assertEqual(self.holders("198.51.100.1"), [])

    def test_claims_are_read_and_those_of_a_later_release_are_kept(self):
        index = self.shell(self.node, "cat /sys/class/net/eth0/ifindex")
        self.shell(self.node, f"ip address add {V4}/24 dev eth0")
        for version, fields, code in ((3, "added 0 other", 1), (2, "added 0 other", 0), (1, "other", 0)):
            self.shell(self.node, f"printf 'systole-addresses {version}\\n{V4} 24 {index} named 0 {fields}\\n' "
                                  f">{self.state}/systole-addresses")
            self.expect(code, "stop", ip=V4, nic="eth1")
            self.assertEqual(self.holders(V4), ["eth0"])
            self.assertIn(f"named 0 {fields}", self.shell(self.node, f"cat {self.state}/systole-addresses"))

    def test_a_takeover_does_not_depend_on_the_order_of_the_probes(self):
        for network, length in (("198.51.100.", "24"), ("2001:db8:1::", "64")):
            for order in (("10", "11"), ("11", "10")):
                self.shell(self.node, f"for n in 10 11; do ip address add {network}$n/{length} dev eth0; done;"
                                      f"ip route replace default via {network}1")
                for action in ("monitor", "stop"):
                    for host in order:
                        self.expect(0, action, instance=host, ip=network + host, nic="eth0", cidr_netmask=length)
                self.assertNotIn(network, self.shell(self.node, "ip address"))

    def test_a_later_address_does_not_make_the_nodes_own_a_resources(self):
        self.shell(self.node, f"ip route add default via 192.0.2.254; ip address add {V4}/24 dev eth0;"
                              f"ip address add {V6}/64 dev eth0 nodad valid_lft 1000 preferred_lft 1000")
        for own, later in (("192.0.2.1", V4), ("2001:db8::1", V6)):
            for _ in ("unclaimed", "taken over"):
                self.expect(7, "monitor", ip=own)
                self.assertIn("own address", self.expect(0, "stop", ip=own))
                self.assertEqual(self.holders(own), ["eth0"])
                self.expect(0, "monitor", instance="later", ip=later)

    def test_an_address_that_the_agent_added_does_not_replace_the_nodes_own(self):
        self.shell(self.node, "ip route add default via 192.0.2.254")
        self.expect(0, "start", instance="added", ip=V4)
        self.expect(0, "monitor", instance="renamed", ip=V4)
        self.expect(7, "monitor", ip="192.0.2.1", nic="eth0", cidr_netmask="24")

    def test_a_claim_does_not_hide_an_address_that_was_added_again(self):
        for address, length in ((V4, 24), (V6, 64)):
            self.expect(0, "start", instance="old", ip=address, nic="eth0", arp_count="0")
            # The kernel notes the creation in hundredths of a second.
            self.shell(self.node, f"ip address del {address}/{length} dev eth0; sleep 0.03;"
                                  f"ip address add {address}/{length} dev eth0")
            for action in ("monitor", "stop"):
                self.expect(0, action, instance="new", ip=address)
            self.assertEqual(self.holders(address), [])

    def test_a_resource_stops_its_address_after_that_was_added_again(self):
        parameters = {"ip": "198.51.100.10", "nic": "eth0", "cidr_netmask": "24", "arp_count": "0"}
        self.expect(0, "start", **parameters)
        self.shell(self.node, "ip address del 198.51.100.10/24 dev eth0; sleep 0.03; ip address add 198.51.100.10/24 dev eth0;"
                              "ip route add default via 198.51.100.1")
        self.expect(0, "stop", **parameters)
        self.assertEqual(self.holders("198.51.100.10"), [])

    def test_a_route_with_wrong_syntax_fails_only_the_start(self):
        for code, words in ((6, "vai 192.0.2.2"), (6, "via nowhere"), (2, "dev eth0 table unnamed")):
            route = {"agent": "route", "entry": f"198.51.100.0/24 {words}"}
            self.assertIn("Parameter 'entry'", self.expect(code, "start", **route))
            self.expect(7, "monitor", **route)
            self.expect(0, "stop", **route)
        self.expect(6, "start", agent="route", kind="rule", entry="frm 192.0.2.1 priority 5")

    def test_a_route_that_the_kernel_refuses_is_no_failure(self):
        for words in ("via 203.0.113.1", "dev eth9", "nexthop via 192.0.2.2 dev eth9", "dev eth0 vrf absent"):
            self.assertIn("ignoring", self.expect(0, "start", agent="route", entry=f"198.51.100.0/24 {words}"))
            self.expect(0, "stop", agent="route", entry=f"198.51.100.0/24 {words}")

    def test_the_only_address_of_another_interface_is_left_alone(self):
        self.shell(self.node, f"ip link add eth1 up type veth peer eth2; ip address add {V4}/24 dev eth1")
        for code, action in ((7, "monitor"), (0, "start"), (0, "stop")):
            self.expect(code, action, ip=V4, nic="eth0")
        self.assertEqual(self.holders(V4), ["eth1"])

    def test_a_renamed_resource_finds_the_address_that_it_has_adopted(self):
        self.shell(self.node, f"ip address add {V4}/25 dev eth0")
        self.expect(0, "monitor", ip=V4, cidr_netmask="24")
        self.expect(0, "stop", instance="renamed", ip=V4, cidr_netmask="24")
        self.assertEqual(self.holders(V4), [])

    def test_the_nodes_second_card_is_no_other_machine(self):
        self.shell(self.node, "ip link add eth1 up type veth peer eth2; ip link set eth2 up;"
                              "ip address add 198.51.100.1/24 dev eth2; echo 0 >/proc/sys/net/ipv4/conf/all/rp_filter")
        self.expect(0, "start", ip=V4)
        # With the kernel's defaults, eth2 answers for the address on eth0.
        self.expect(0, "start", instance="second", ip=V4, nic="eth1", collision_timeout="300ms")
        self.expect(0, "stop", instance="second", ip=V4, nic="eth1")
        self.assertEqual(self.holders(V4), ["eth0"])

    def test_every_start_waits_while_the_link_negotiates(self):
        self.shell(self.peer, "ip link set eth0 down")
        self.shell(self.node, "ip link set eth0 down")
        with concurrent.futures.ThreadPoolExecutor() as pool:
            starts = [pool.submit(self.expect, 0, "start", ip=V4, nic="eth0")]
            self.wait(lambda: ",UP" in self.shell(self.node, "ip link show eth0"))
            starts.append(pool.submit(self.expect, 0, "start", instance="second", ip="192.0.2.11", nic="eth0"))
            self.assertFalse(concurrent.futures.wait(starts, timeout=0.3).done)
            self.shell(self.peer, "ip link set eth0 up")
        for start in starts:
            start.result()

    def test_a_wrong_parameter_is_named_and_does_not_fail_probe_or_stop(self):
        for name, value, code in (("ip", "", 6), ("ip", V4 + "/24", 6), ("cidr_netmask", "33", 6), ("vmac", "x", 6),
                                  ("nic", "eth9", 5), ("iflabel", "x" * 12, 2), ("arp_targets", V6, 6),
                                  ("ip", "192.0.2.255", 2)):
            parameters = {"ip": V4} | {name: value}
            for action in ("validate-all", "start"):
                self.assertIn(f"'{name}'", self.expect(code, action, **parameters))
            self.expect(7, "monitor", **parameters)
            self.expect(0, "stop", **parameters)

    def test_the_derived_mac_address_is_that_of_earlier_releases(self):
        for address, mac in ((V4, "02:d5:3c:21:46:c0"), (V6, "02:97:02:be:a3:b7")):
            self.expect(0, "start", ip=address, vmac="auto", arp_count="0")
            self.assertIn(mac, self.shell(self.node, "ip link"))
            self.expect(0, "stop", ip=address)

    def test_the_virtual_mac_address_answers(self):
        for address in (V4, V6):
            self.expect(0, "start", ip=address, vmac="02:00:00:00:00:77", arp_count="0")
            self.assertTrue(self.answers(address))
            self.assertIn("02:00:00:00:00:77", self.shell(self.peer, f"ip neigh show {address}"))
            self.expect(0, "stop", ip=address)
            self.assertNotIn("vmac", self.shell(self.node, "ip link"))
        self.assertEqual(self.shell(self.node, "cat /proc/sys/net/ipv4/conf/eth0/arp_ignore"), "0")

    def assert_hidden_but_serving(self):
        """Checks that the node accepts packets for V4 but does not answer ARP requests for it."""
        self.assertEqual(self.holders(V4), ["lo"])
        self.shell(self.peer, "ip neigh flush all")
        self.assertFalse(self.answers(V4, seconds=0.3))
        self.assertNotIn("lladdr", self.shell(self.peer, f"ip neigh show {V4}"))
        self.shell(self.peer, f"ip route add {V4} via 192.0.2.1")
        self.assertTrue(self.answers(V4))

    def test_lvs_support_keeps_the_address_on_lo(self):
        for action in ("start", "stop", "start", "stop"):
            self.expect(0, action, ip=V4, lvs_support="true")
        self.expect(7, "monitor", ip=V4, lvs_support="true")
        self.assert_hidden_but_serving()

    def test_realserver_hides_the_address_and_the_last_stop_restores_the_settings(self):
        first = {"agent": "lvs-realserver", "instance": "a", "ip": f"{V4},{V6}"}
        second = {"agent": "lvs-realserver", "instance": "b", "ip": "192.0.2.11"}
        setting = "/proc/sys/net/ipv4/conf/all/arp_ignore"
        self.expect(7, "monitor", **first)
        for resource in (first, first, second):
            self.expect(0, "start", **resource)
        self.assert_hidden_but_serving()
        self.shell(self.node, f"echo 0 >{setting}")
        self.assertIn("arp_ignore", self.expect(1, "monitor", **first))
        self.expect(0, "start", **first)
        self.expect(0, "stop", **first)
        self.assertEqual(self.holders(V4) + self.holders(V6), [])
        self.expect(0, "monitor", **second)
        self.expect(0, "stop", **second)
        self.assertEqual(self.shell(self.node, f"cat {setting}"), "0")


class CorosyncAddress(ClusterTest):
    """The agent on a node with a running Corosync."""

    lab_options = {"count": 2}
    begin_with = ("node1",)

    @classmethod
    def wait_for_coordinator(cls):
        """Corosync is all that this test needs."""
        labs.wait_until(lambda: cls.lab.nodes[0].run("corosync-cfgtool", "-s", check=False).returncode == 0, 60, "Corosync runs")

    def test_the_address_of_corosync_is_kept(self):
        node = self.lab.nodes[0]
        address = node.run("corosync-cmapctl", "-g", "nodelist.node.0.ring0_addr").stdout.split()[-1]
        link, entry = next((link["ifname"], entry) for link in json.loads(node.run("ip", "-j", "address").stdout)
                           for entry in link["addr_info"] if entry["local"] == address)
        # These parameters fit the address, and no default route uses it, so only Corosync's socket shows whose it is.
        node.run("ip", "route", "flush", "default")
        agent = ("env", f"OCF_RESKEY_ip={address}", f"OCF_RESKEY_nic={link}", f"OCF_RESKEY_cidr_netmask={entry['prefixlen']}",
                 "/usr/lib/ocf/resource.d/systole/ip")
        self.assertEqual([node.run(*agent, action, check=False).returncode for action in ("monitor", "start", "stop")], [7, 2, 0])
        self.assertIn(address, node.run("ip", "address", "show", link).stdout)
