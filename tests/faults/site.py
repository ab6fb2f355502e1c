"""Servers with fence devices, and a hub that has the switch and the client."""

import concurrent.futures
import contextlib
import pathlib
import shutil
import tempfile
import threading
from collections.abc import Iterator, Sequence

from tests.faults import layout as layouts
from tests.faults.server import SERVICE_NETWORK, Change, Server, State
from tests.harness import lab as labs
from tests.harness import rack
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.harness.devices import ipmi, registry
from tests.harness.devices.device import PASSWORD_FILE, Device
from tests.harness.devices.power import RackPower

GATEWAY = f"{SERVICE_NETWORK}.1"
PACKAGES = f"{rack.SYSTEM_PACKAGES} fence-agents ipmitool iputils-ping nginx openipmi procps telnet"
IPMI = "ipmi"
WITNESS, WITNESS_AND_IPMI = "witness", "witness+ipmi"
WITH_WITNESS = (WITNESS, WITNESS_AND_IPMI)
DEVICES = (IPMI, *registry.DEVICES, *WITH_WITNESS)
STEP_SECONDS = 0.05
# The limit for the nodes of a site that has one day. They usually need about a tenth of it.
MOST_PROCESSOR_SECONDS = 60

Layers = list[pathlib.Path]


class ServerSite(rack.Rack):  # pylint: disable=too-many-instance-attributes  # Each is a part of the site.
    """A rack whose power switch answers at once and acts later, as that of a real server does."""

    def __init__(self, members: list[machines.Machine], layout: layouts.Layout | None, device: str = IPMI) -> None:
        """A witness is the last member before the hub."""
        super().__init__(members)
        self.layout = layout
        self.address = f"{SERVICE_NETWORK if layout else rack.NETWORK}.100"
        if layout:
            self.hub.run(f"ip link add service address 02:00:00:00:02:00 up type bridge"
                         f" && ip address add {GATEWAY}/24 dev service")
        # Otherwise the removal of the first IPMI address would remove the second too.
        self.hub.run("sysctl net.ipv4.conf.switch.promote_secondaries=1")
        self.witness = Server(self, self.nodes.pop(), layout is not None) if device in WITH_WITNESS else None
        self.has_ipmi = device in (IPMI, WITNESS_AND_IPMI)
        self.servers = [Server(self, node, layout is not None) for node in self.nodes]
        self.power_off_seconds = 0.0
        self.set_up_at = 0.0  # on the monotonic clock
        self.device: Device | None = None  # None with IPMI or a witness
        self.steppers: list[concurrent.futures.Future[None]] = []

    @property
    def witness_address(self) -> str:
        """It is on the client's network."""
        return f"{SERVICE_NETWORK if self.layout else rack.NETWORK}.1{self.witness.machine.number}"

    def all_servers(self) -> dict[str, Server]:
        """The nodes and any witness, by the names that a day has for its victims."""
        return {server.name: server for server in self.servers} | ({WITNESS: self.witness} if self.witness else {})

    def answer(self, words: list[str]) -> str:
        server = next(each for each in self.servers if each.name == words[-1])
        if words[0] == "off":
            server.request_off(self.power_off_seconds)
        elif words[0] == "on":
            server.power_on()
        return "ok off" if server.state is State.OFF else "ok on"

    def set_ipmi_power(self, server: Server, has_power: bool) -> None:
        """A device without power does not answer. Only IPMI and Redfish devices depend on their server's power."""
        if self.has_ipmi:
            self.hub.run(f"ip address {'add' if has_power else 'delete'} {ipmi.address_of(server.machine)}/24 dev switch")
        elif self.device and self.device.shares_power:
            registry.set_reachable(self, self.device.address(server.machine.number), has_power)

    def holders(self) -> tuple[str, ...]:
        """The running nodes whose kernel has the service's address."""
        return tuple(server.name for server in self.servers if server.holds(self.address))

    def changes(self, since: float = 0) -> list[Change]:
        """The changes of all servers in order. Raises the error if a server could not be switched, or was too busy."""
        for stepper in self.steppers:
            if stepper.done():
                stepper.result()
        return sorted((change for server in self.servers for change in server.changes if change.time >= since),
                      key=lambda change: change.time)

    def limit_processor_time(self, done: threading.Event) -> None:
        """Switches the servers off for good and raises an error if they are so busy that they disturb the other sites."""
        while self.layout and not done.wait(1):
            if sum(server.processor_seconds() for server in self.servers) > MOST_PROCESSOR_SECONDS:
                for server in self.servers:
                    server.can_boot = False
                    server.power_off()
                raise labs.LabError(f"the nodes were switched off after {MOST_PROCESSOR_SECONDS} s of processor time")

    @contextlib.contextmanager
    def running(self) -> Iterator[None]:
        """Gives each server the thread that it needs."""
        done = threading.Event()

        def keep_stepping(server: Server) -> None:
            while not done.wait(STEP_SECONDS):
                server.step()

        with concurrent.futures.ThreadPoolExecutor(len(self.all_servers()) + 1) as threads:
            self.steppers = [threads.submit(keep_stepping, server) for server in self.all_servers().values()]
            self.steppers.append(threads.submit(self.limit_processor_time, done))
            try:
                yield
            finally:
                done.set()
                # An error of a thread is the cause of any error that the caller has had since.
                concurrent.futures.wait(self.steppers)
                self.changes()


class SitePower(RackPower):
    """Records a suspension as a pause of the server."""

    def _set_frozen(self, node: int, is_frozen: bool) -> None:
        server = self.site.servers[node - 1]
        if is_frozen:
            server.stand_still(State.PAUSED)
        else:
            server.resume()


def install(work: pathlib.Path, name: str, packages: str, files: Sequence[pathlib.Path] = ()) -> Layers:
    """A root with these packages of Debian and these package files. It is kept in `work`, which must have a base."""
    def fill_system(root: roots.Root) -> None:
        roots.copy_apt_settings(root.path)
        root.run("apt-get update -q")
        root.install(PACKAGES)
        rack.equip(root)
        root.file(PASSWORD_FILE).write_text(ipmi.PASSWORD)
        # The machines share the host's kernel, and have no mirror.
        root.run("systemctl mask systemd-sysctl systemd-binfmt systemd-modules-load openipmi ipmievd"
                 " apt-daily.timer apt-daily-upgrade.timer")

    def fill(root: roots.Root) -> None:
        root.run("apt-get update -q && mkdir /packages")
        for file in files:
            shutil.copy(file, root.file("/packages"))
        root.install(packages, *(f"/packages/{file.name}" for file in files))
        root.file("/etc/resolv.conf").write_text("")

    system = roots.made(work, "days-system", [work / "base"], [PACKAGES.encode()], fill_system)
    return roots.made(work, f"days-{name}", system, [packages.encode(), *(file.read_bytes() for file in files)], fill)


def install_witness(work: pathlib.Path) -> Layers:
    """The root of a witness, which has nothing of Systole."""
    return install(work, WITNESS, "etcd-server")


def name_the_page(root: roots.Root, name: str) -> None:
    """The web server answers with the machine's name. That lies among the machine's own files, which the nodes do not compare."""
    root.file("/etc/network").mkdir(exist_ok=True)
    root.file("/etc/network/page").write_text(name)
    root.file("/var/www/html/index.html").symlink_to("/etc/network/page")


@contextlib.contextmanager
def new_site(work: pathlib.Path, node_layers: Layers, hub_layers: Layers, layout: layouts.Layout | None = None,
             device: str = IPMI) -> Iterator[ServerSite]:
    """Boots the machines. A process can have one site at a time, because the control groups are named after it."""
    with contextlib.ExitStack() as stack:
        folder = pathlib.Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="site-", dir=work)))
        # On a shared disk, the writes of one site would delay those of the others.
        roots.run("mount", "-t", "tmpfs", "-o", "size=2g", "tmpfs", folder)
        stack.callback(roots.run, "umount", "--lazy", folder)
        (folder / "power").mkdir()
        copies = []
        others = ({WITNESS: install_witness(work)} if device in WITH_WITNESS else {}) | {"hub": hub_layers}
        for name in (*layouts.node_names(layout), *others):
            copy = roots.Root(folder, name, *others.get(name, node_layers))
            copies.append(copy.mount())
            roots.run("mount", "--bind", folder / "power", copy.file("/power"))
            name_the_page(copy, name)
            layouts.show_process(copy)
            layouts.keep_connections(copy)
            if layout or device in WITH_WITNESS:
                layouts.trim(copy)
            if layout and name not in others:
                layouts.equip(copy, layout)
        copies[-1].run("systemctl mask corosync pacemaker nginx")
        site = ServerSite(stack.enter_context(rack.booted(copies)), layout, device)
        stack.enter_context(site.running())
        stack.enter_context(site.power_switch(folder / "power/socket"))
        if site.has_ipmi:
            ipmi.start_devices(site)
        elif not site.witness:
            site.device = stack.enter_context(registry.started(device, site, SitePower(site)))
        yield site
