"""The machines that a fence device switches. A node is identified by its number."""

import abc
from collections.abc import Iterable

from tests.harness import rack


class Power(abc.ABC):
    """Any thread may call the methods."""

    def __init__(self, nodes: Iterable[int]) -> None:
        self.nodes = list(nodes)
        # Virtual machines that do not run, but keep their memory. Only the methods below change the set.
        self.suspended: set[int] = set()

    @abc.abstractmethod
    def is_on(self, node: int) -> bool:
        """Whether the machine has power. A suspended one has."""

    @abc.abstractmethod
    def _set_power(self, node: int, is_on: bool) -> None:
        """The change may take effect after this has returned."""

    @abc.abstractmethod
    def _set_frozen(self, node: int, is_frozen: bool) -> None:
        """Stops or continues the machine's processes and network traffic."""

    def runs(self, node: int) -> bool:
        """Whether the machine is on and not suspended."""
        return self.is_on(node) and node not in self.suspended

    def turn(self, node: int, is_on: bool) -> None:
        """Switches a machine on or off. A suspended machine resumes when it is switched on."""
        resumes = is_on and node in self.suspended and self.is_on(node)
        self.suspended.discard(node)
        if resumes:
            self._set_frozen(node, False)
        else:
            self._set_power(node, is_on)

    def suspend(self, node: int) -> None:
        """Suspends a running machine, like vCenter's "Suspend" or `virsh managedsave`."""
        self._set_frozen(node, True)
        self.suspended.add(node)


class RackPower(Power):
    """The power switch of a rack. As with IPMI, a machine that was switched on needs Rack.plug_in()."""

    def __init__(self, site: rack.Rack) -> None:
        super().__init__(node.number for node in site.nodes)
        self.site = site

    def is_on(self, node: int) -> bool:
        return self.site.answer(["status", f"node{node}"]) == "ok on"

    def _set_power(self, node: int, is_on: bool) -> None:
        self.site.answer(["on" if is_on else "off", f"node{node}"])

    def _set_frozen(self, node: int, is_frozen: bool) -> None:
        machine = self.site.nodes[node - 1]
        machine.run("tc qdisc add dev eth0 root pfifo limit 0" if is_frozen else "tc qdisc delete dev eth0 root")
        (machine.group / "cgroup.freeze").write_text(str(int(is_frozen)))
