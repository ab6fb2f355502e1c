"""The hardware around a machine: its power supply, its firmware and its cables."""

import contextlib
import dataclasses
import enum
import pathlib
import threading
import time
from collections.abc import Iterator

from tests.harness import lab as labs
from tests.harness import rack
from tests.harness import root as roots
from tests.harness import systemd_machine as machines

# The machines boot within a second. Without this pause a fenced node would be back before its peer has recovered.
FIRMWARE_SECONDS = 10
SERVICE_NETWORK = "203.0.113"


class State(enum.Enum):
    """What a machine is doing. A paused machine will run again, and a hung one will not."""

    OFF = "off"
    FIRMWARE = "in its firmware"
    RUNNING = "running"
    PAUSED = "paused"
    HUNG = "hung"


@dataclasses.dataclass(frozen=True)
class Change:
    """A change of a server's state, at a time of the monotonic clock."""

    time: float
    node: str
    before: State
    after: State
    is_fencing: bool
    is_reset: bool = False  # the machine has reset itself


class Cables:
    """The connections of a machine. Their state outlasts its boots."""

    def __init__(self, site: rack.Rack, machine: machines.Machine, has_service_card: bool) -> None:
        self.site, self.machine = site, machine
        self.has_service_card = has_service_card
        self.has_carrier = self.has_service_carrier = True
        self.is_isolated = False
        self.has_separate_ipmi = False

    def add_card(self, card: str, port: str, address: str) -> None:
        """Gives the machine a card with a cable to the hub. The card has the same hardware address after each boot."""
        self.site.hub.run(f"ip link delete {port}", check=False)
        roots.run("nsenter", "-t", self.machine.init, "-n", "ip", "link", "add", card, "up",
                  "address", f"02:00:00:0{card[-1]}:00:0{self.machine.number}", "type", "veth",
                  "peer", "name", port, "netns", self.site.hub.init)
        self.machine.run(f"ip address add {address}/24 dev {card}")

    def add_cards(self) -> None:
        """Connects a machine that has just booted to the IPMI devices without the switch, and to the service network."""
        number, hub = self.machine.number, self.site.hub
        self.add_card("eth1", f"manage{number}", f"10.98.{number}.2")
        hub.run(f"ip address add 10.98.{number}.1/24 dev manage{number} && ip link set manage{number} up")
        if self.has_service_card:
            self.add_card("eth2", f"serve{number}", f"{SERVICE_NETWORK}.1{number}")
            hub.run(f"ip link set serve{number} master service {'up' if self.has_service_carrier else 'down'}")

    def on_cards(self, command: str) -> None:
        """Runs a command for each card that leads to the other nodes. {} stands for its name."""
        self.machine.run(" && ".join(map(command.format, ["eth0", "eth2"] if self.has_service_card else ["eth0"])))

    def apply(self) -> None:
        """Configures the switch's port and the route to the IPMI devices. The machine must have booted."""
        number = self.machine.number
        if self.has_service_card:
            self.site.hub.run(f"ip link set serve{number} {'up' if self.has_service_carrier else 'down'}")
        self.site.hub.run(f"ip link set plug{number} {'up' if self.has_carrier else 'down'}"
                          f" && bridge link set dev plug{number} isolated {'on' if self.is_isolated else 'off'}")
        router = f"10.98.{number}.1" if self.has_separate_ipmi else f"{rack.NETWORK}.1"
        self.machine.run(f"ip route replace {rack.MANAGEMENT}.0/24 via {router}")


class Server:  # pylint: disable=too-many-instance-attributes  # One lock guards them all.
    """One thread must call step() regularly. Any thread may call the other methods."""

    def __init__(self, site: rack.Rack, machine: machines.Machine, has_service_card: bool) -> None:
        self.site, self.machine = site, machine
        self.cables = Cables(site, machine, has_service_card)
        self.cables.add_cards()
        self.changes = [Change(time.monotonic(), self.name, State.FIRMWARE, State.RUNNING, False)]
        # When the power will go, after a request of the fence device.
        self.off_at: float | None = None
        self.can_boot = True
        self.is_shutting_down = False  # at a person's request
        self.at_power_loss = contextlib.ExitStack()
        self.lock = threading.RLock()

    @property
    def name(self) -> str:
        """The host name."""
        return f"node{self.machine.number}"

    @property
    def state(self) -> State:
        """The present state."""
        return self.changes[-1].after

    def _enter(self, state: State, is_fencing: bool = False) -> None:
        is_reset = (self.state, state) == (State.RUNNING, State.FIRMWARE) and not self.is_shutting_down
        self.is_shutting_down = False
        self.changes.append(Change(time.monotonic(), self.name, self.state, state, is_fencing, is_reset))

    def _has_kernel(self) -> bool:
        return self.state not in (State.OFF, State.FIRMWARE)

    def freeze(self, frozen: bool) -> None:
        """Stops or continues the processes, and changes nothing else."""
        (self.machine.group / "cgroup.freeze").write_text(str(int(frozen)))

    def _stop(self, state: State, is_fencing: bool = False) -> None:
        if not self._has_kernel():
            self._enter(state, is_fencing)
            return
        # The port goes down before the processes end, because the kernel would tell their peers.
        self.freeze(True)
        self.site.hub.run(f"for port in plug serve; do ip link set ${{port}}{self.machine.number} down; done", check=False)
        self._enter(state, is_fencing)
        self.at_power_loss.close()
        self.site.pull_plug(self.machine)

    def step(self) -> None:
        """Carries out a power-off or a boot that is due, and restarts a machine that has shut down."""
        with self.lock:
            now = time.monotonic()
            if self.off_at is not None and now >= self.off_at:
                self.power_off(is_fencing=True)
            elif self.state is State.RUNNING and not self.site.is_on(self.machine):
                self._stop(State.FIRMWARE)
            elif self.state is State.FIRMWARE and self.can_boot and now >= self.changes[-1].time + FIRMWARE_SECONDS:
                self.site.boot(self.machine)
                self.site.plug_in(self.machine)
                self.cables.add_cards()
                self.cables.apply()
                self._enter(State.RUNNING)

    def is_changing(self) -> bool:
        """Whether a power-off or a boot is under way."""
        return self.off_at is not None or (self.state is State.FIRMWARE and self.can_boot)

    def request_off(self, seconds: float) -> None:
        """The fence device cuts the power after this time. A repeated request changes nothing."""
        with self.lock:
            if self.state is not State.OFF and self.off_at is None:
                self.off_at = time.monotonic() + seconds

    def power_off(self, is_fencing: bool = False) -> None:
        """Cuts the power at once."""
        with self.lock:
            if self.state is not State.OFF:
                self._stop(State.OFF, is_fencing)
            self.off_at = None

    def power_on(self) -> None:
        """Starts the firmware, unless the machine has power already."""
        with self.lock:
            if self.state is State.OFF:
                self._enter(State.FIRMWARE)

    def stand_still(self, state: State) -> None:
        """Pauses or hangs the machine. It keeps its carrier and queues the packets that arrive, but sends none."""
        with self.lock:
            self.freeze(True)
            self._enter(state)
            self.cables.on_cards("tc qdisc add dev {} root pfifo limit 0")

    def resume(self) -> None:
        """Ends a pause, unless the machine was fenced meanwhile."""
        with self.lock:
            if self.state is State.PAUSED:
                self.cables.on_cards("tc qdisc delete dev {} root")
                self.freeze(False)
                self._enter(State.RUNNING)

    def rewire(self, **settings: bool) -> None:
        """Sets attributes of the cables."""
        with self.lock:
            vars(self.cables).update(settings)
            try:
                if self._has_kernel():
                    self.cables.apply()
            except labs.LabError as error:
                # A fenced node resets itself as soon as its cable is back. The next boot applies the settings.
                machines.wait_until(lambda: not self.site.is_on(self.machine), 10, f"a reset explains this error: {error}")

    @contextlib.contextmanager
    def until_off(self) -> Iterator[contextlib.ExitStack]:
        """Yields a stack for the end of a fault that a reset cures. A loss of power closes it early, while systemd is frozen."""
        undo = self.at_power_loss.enter_context(contextlib.ExitStack())
        try:
            yield undo
        finally:
            with self.lock:
                undo.close()

    def file(self, path: str) -> pathlib.Path:
        """A file as the running machine sees it. The path must not contain an absolute symbolic link."""
        return pathlib.Path(f"/proc/{self.machine.init}/root{path}")

    def processor_seconds(self) -> float:
        """The processor time of the machine since its boot."""
        try:
            return int((self.machine.group / "cpu.stat").read_text().split("usage_usec")[1].split()[0]) / 1e6
        except OSError:  # The machine has no power.
            return 0

    def has_carrier(self, card: str) -> bool:
        """Asks the kernel of the running machine."""
        return self.file(f"/sys/class/net/{card}/carrier").read_text("ascii") == "1\n"

    def holds(self, address: str) -> bool:
        """Whether the machine runs and its kernel has this address."""
        try:
            routes = pathlib.Path(f"/proc/{self.machine.init}/net/fib_trie").read_text(encoding="ascii")
        except OSError:  # The machine has no power.
            return False
        return self.state is State.RUNNING and f"-- {address}\n" in routes
