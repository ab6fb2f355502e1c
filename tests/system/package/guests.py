"""Virtual machines as services, with Debian's libvirt and an emulated processor."""

import re
import uuid

from tests.harness import rack, reader
from tests.harness import root as roots
from tests.harness import systemd_machine as machines
from tests.system.package import engines, founding, scenarios
from tests.system.package.cluster_commands import FENCE, FORCED, expect_exit, findings
from tests.system.package.engines import ADD, DISK, MOUNT, expect_on, write

PACKAGES = "libvirt-daemon-system libvirt-clients qemu-system-x86 qemu-utils procps"
# The whole operating system of a guest. It counts its boots and its clean shutdowns in bytes 256 and 257 of its disk.
BOOT_SECTOR = bytes.fromhex(
    "31c0 8ed8 8ec0 fb"  # clear DS and ES, and allow interrupts
    "ba0206 b80001 ef"  # enable ACPI's power button
    "fe06007d e81900"  # count a boot, and save
    "f4 ba0006 ed f6c401 74f6"  # sleep until the button is pressed
    "fe06017d e80800"  # count a shutdown, and save
    "ba0406 b80020 ef f4"  # switch off
    "b80103 bb007c b90100 ba8000 cd13 c3"  # save: write this sector to the disk
).ljust(510, b"\0") + b"\x55\xaa"
NETWORK_DISK = "<disk type='network'><source protocol='nbd' name='disk'><host name='192.0.2.1'/></source>"
AGENT = "OCF_RESKEY_name=deaf OCF_RESKEY_CRM_meta_timeout=20000 /usr/lib/ocf/resource.d/systole/vm"


def qemu(name: str) -> str:
    """The pattern of a guest's process."""
    return f"/usr/bin/qemu-system-x86_64 -name guest={name},"


def definition(name: str, disk: str) -> str:
    """The XML of a guest. `disk` is a path, NETWORK_DISK or empty."""
    if disk.startswith("/"):
        disk = f"<disk type='file'><source file='{disk}'/>"
    devices = disk and f"{disk}<driver name='qemu' type='raw'/><target dev='hda'/></disk>"
    return (f"<domain type='qemu'><name>{name}</name><memory unit='MiB'>16</memory>"
            "<os><type arch='x86_64' machine='pc'>hvm</type></os>"
            f"<features><acpi/></features><devices>{devices}</devices></domain>")


def define(node: machines.Machine, name: str, disk: str = "") -> None:
    """Defines a guest with an empty CD drive on one node."""
    drive = "<disk type='file' device='cdrom'><target dev='hdc'/><readonly/></disk>"
    write(node.root, "/root/guest.xml", definition(name, disk).replace("</devices>", f"{drive}</devices>"))
    node.run("virsh define /root/guest.xml")


def counts(site: rack.Rack, name: str) -> tuple[int, ...]:
    """How often a guest has booted, and how often it has shut down."""
    return tuple(site.hub.root.file(f"{DISK}/{name}.img").read_bytes()[256:258])


def await_counts(site: rack.Rack, name: str, *expected: int) -> None:
    """Waits for a guest that is booting."""
    machines.wait_until(lambda: counts(site, name) == expected, 60, lambda: f"{name} counts {expected}, not {counts(site, name)}")


def prepare(root: roots.Root) -> None:
    """The machines share the host's UUID and kernel. libvirt-guests saves and resumes guests, as it does by default elsewhere."""
    write(root, "/etc/libvirt/libvirtd.conf", f'host_uuid = "{uuid.uuid4()}"\n')
    write(root, "/etc/libvirt/qemu.conf",
          'security_driver = "none"\nnamespaces = []\ncgroup_controllers = []\nremember_owner = 0\nmax_core = 0\n')
    write(root, "/etc/default/libvirt-guests", "ON_BOOT=start\nON_SHUTDOWN=suspend\n")
    # With control groups, the guests' scopes cause this order.
    write(root, "/etc/systemd/system/libvirt-guests.service.d/test.conf", "[Unit]\nAfter=libvirtd.service\n")


def set_up(site: rack.Rack) -> None:
    """The hub serves a disk, and node1 has a guest that is not the cluster's."""
    engines.create_cluster(site)
    for name in ("mail", "wiki"):
        site.hub.root.file(f"{DISK}/{name}.img").write_bytes(BOOT_SECTOR.ljust(1 << 20, b"\0"))
    site.hub.run(f"systemd-run qemu-storage-daemon --blockdev file,node-name=disk,filename={DISK}/mail.img "
                 "--nbd-server addr.type=inet,addr.host=192.0.2.1,addr.port=10809 "
                 "--export nbd,id=disk,node-name=disk,writable=on")
    define(site.nodes[0], "other")
    site.nodes[0].run("virsh autostart other")


def by_force(site: rack.Rack) -> None:
    """The agent stops a guest that ignores the power button, also while libvirt is down."""
    second = site.nodes[1]
    expect_exit(second, f"{AGENT} stop && {AGENT} start", 5, "not defined")
    define(second, "deaf")
    for fault in ("true", "systemctl stop 'libvirtd*'"):
        expect_exit(second, f"{AGENT} start && {fault} && {AGENT} monitor && {AGENT} stop", 0)
        expect_on(site, qemu("deaf"))
        expect_exit(second, f"{AGENT} monitor", 7)
    second.run("systemctl start libvirtd")


def objections(site: rack.Rack) -> None:
    """An unknown guest, a local disk, and two guests with one name."""
    first = site.nodes[0]
    expect_exit(first, f"{ADD} none --vm none", 3, "no node")
    expect_exit(first, f"{ADD} none --vm none --check http://guest.test/", 1, "the guest's IP address")
    define(first, "local", "/var/lib/libvirt/images/local.img")
    expect_exit(first, f"{ADD} local --vm local", 3, "/var/lib/libvirt/images/local.img")
    define(first, "deaf")
    expect_exit(first, f"{ADD} deaf --vm deaf", 3, "UUID")


def take_over(site: rack.Rack) -> None:
    """The guest runs with autostart on the only node that knows it."""
    first, second = site.nodes
    define(first, "mail", NETWORK_DISK)
    first.run("virsh autostart mail && virsh start mail")
    await_counts(site, "mail", 1, 0)
    engines.fail_at_last_step(site, first, "vm", f"{ADD} mail --vm mail")
    await_counts(site, "mail", 2, 1)
    expect_exit(first, "virsh list --autostart --name", 0, "mail")
    expect_exit(second, "virsh domstate mail", 1)
    reader.type_example(first, "virtual-machines.md#add", names={"mail": "wiki"})
    expect_exit(second, f"{ADD} mail --vm mail --output-as=json", 0, '"unchanged"')
    await_counts(site, "mail", 3, 2)
    scenarios.expect(first.output("virsh list --all --autostart --name"), "other", "the guests with autostart")
    scenarios.expect(findings(first), {"single-link:"}, "the findings")


def migrate(site: rack.Rack) -> None:
    """The guest does not boot again when it moves, even if the nodes' names do not resolve."""
    site.nodes[1].run("sed -i /node1/d /etc/hosts && : >/etc/resolv.conf")
    site.nodes[0].run(f"systole move mail node1 {FORCED}")
    reader.type_example(site.nodes[0], "virtual-machines.md#move", names={"mail": "wiki"})
    expect_on(site, qemu("mail"), 2)
    expect_exit(site.nodes[0], f"systole move mail node1 {FORCED}", 0)
    expect_exit(site.nodes[1], "virsh start mail", 1, "starts only where the cluster runs it")
    expect_on(site, qemu("mail"), 1)
    scenarios.expect(counts(site, "mail"), (3, 2), "the boots and shutdowns")


def power(site: rack.Rack) -> None:
    """The cluster discards saved memory. The guest boots once after a power cut, and migrates at a poweroff."""
    engines.expect_recovery(site, qemu("mail"), "virsh managedsave mail", "not running")
    await_counts(site, "mail", 4, 2)
    engines.cut_power(site, qemu("mail"), qemu("other"), "virsh autostart mail")
    engines.power_off(site, "mail", qemu("mail"), qemu("other"))
    await_counts(site, "mail", 5, 2)


def saved_in_maintenance(site: rack.Rack) -> None:
    """libvirt-guests saves the guest when its node shuts down, but does not resume it beside the new copy."""
    first, second = site.nodes
    first.run(f"systole move mail node1 {FORCED} && systole maintenance on mail --yes")
    first.run("systemctl disable pacemaker && systemctl poweroff", check=False)
    machines.wait_until(lambda: not site.is_on(first), 300, "node1 is off")
    assert first.root.file("/var/lib/libvirt/qemu/save/mail.save").exists()
    second.run("virsh start mail && crm_resource --refresh --resource mail --node node2")
    site.boot(first)
    engines.rejoin(site, qemu("mail"), qemu("other"))
    assert not first.root.file("/var/lib/libvirt/qemu/save/mail.save").exists()
    expect_exit(second, f"systole maintenance off mail {FORCED} && systole service remove mail {FORCED}", 0)
    expect_on(site, qemu("mail"))


def on_mount(site: rack.Rack) -> None:
    """A guest whose disk only one node has at a time shuts down to move."""
    first = site.nodes[0]
    define(first, "wiki", "/srv/data/wiki.img")
    expect_exit(first, f"virsh autostart wiki && {ADD} wiki {MOUNT} --vm wiki && systole move wiki node2 {FORCED}", 0)
    assert "allow-migrate" not in first.output("cibadmin --query --scope resources")
    expect_exit(first, f"systole stop wiki {FORCED}", 0)
    boots = counts(site, "wiki")[0]
    expect_exit(first, f"systole start wiki {FORCED} && systole move wiki node1 {FORCED}", 0)
    machines.wait_until(lambda: counts(site, "wiki")[0] == counts(site, "wiki")[1] + 1 > boots, 60,
                        "each stop was a clean shutdown")
    engines.cut_power(site, qemu("wiki"), qemu("other"), "true")
    founding.expect_status(first, "wiki.*Started node2")


def newcomer(site: rack.Rack) -> None:
    """A machine that joins runs the cluster's guest itself, with autostart. It also gets a guest that it did not know."""
    first, second = site.nodes
    expect_exit(first, f"{ADD} mail --vm mail && systole move mail node1 {FORCED}", 0)
    second.run("virsh autostart mail")
    expect_exit(first, f"systole cluster remove node2 {FORCED}", 0)
    second.run("virsh autostart mail && virsh start mail && virsh undefine wiki")
    process = engines.processes(first, qemu("mail"))
    expect_exit(first, f"systole cluster add node2=10.99.9.2 && {FENCE}", 0, "Turning off the autostart")
    engines.settle(first)
    expect_on(site, qemu("mail"), 1)
    scenarios.expect(engines.processes(first, qemu("mail")), process, "the process after node2 has joined")
    expect_exit(first, f"systole move wiki node2 {FORCED}", 0)
    expect_on(site, qemu("wiki"), 2)


def await_record(node: machines.Machine, command: str) -> None:
    """Runs a command that changes a guest, and waits for the monitor that records the change."""
    query = "cibadmin --query --scope crm_config | grep 'name=.systole-guest-secret'"
    before = node.output(query)
    node.run(command)
    machines.wait_until(lambda: node.output(query) != before, 60, "the definition is recorded")


def refused_migration(site: rack.Rack) -> None:
    """libvirt refuses, because the other node lacks the guest's medium. The guest stays, also if the command is killed."""
    first = site.nodes[0]
    medium = "/var/lib/libvirt/images/tools.iso"
    first.run(f"truncate --size 1M {medium} && virsh change-media mail hdc {medium} --insert --live")
    process = engines.processes(first, qemu("mail"))
    expect_exit(first, "systole move mail node2 --yes", 4, "migrate_to of mail-vm on node1 failed", "The move is abandoned")
    is_temporary = "cibadmin --query --scope configuration | grep --quiet systole-temporary"
    expect_exit(first, is_temporary, 1)
    expect_exit(first, "systole claims release mail-vm node2 --yes", 105, "there is no claim")
    expect_exit(first, f"systole move mail --yes --no-wait && {is_temporary}", 0)
    machines.wait_until(lambda: first.run(is_temporary, check=False).returncode, 180, "the temporary settings are removed")
    engines.settle(first)
    expect_on(site, qemu("mail"), 1)
    scenarios.expect(engines.processes(first, qemu("mail")), process, "the process after two refused migrations")
    assert not re.search("Failed|unmanaged|blocked", first.output("crm_mon -1"))
    boots = counts(site, "mail")
    first.run("virsh change-media mail hdc --eject --live")
    expect_exit(first, "systole move mail node2 --yes && systole move mail node1 --yes", 0)
    scenarios.expect(counts(site, "mail"), boots, "the boots and shutdowns after the repair")


def one_definition(site: rack.Rack) -> None:
    """An edit on the serving node and a snapshot follow the guest, also through a power cut. An edit on the standby does not."""
    first, second = site.nodes
    first.run("virsh desc wiki --config standby")
    second.run("virsh desc wiki --config serving")
    expect_exit(second, f"systole move wiki node1 {FORCED}", 0)
    scenarios.expect(first.output("virsh desc wiki"), "serving", "the description after a move")
    expect_exit(first, "cat /var/lib/systole/guests/wiki.replaced.xml", 0, "standby")
    expect_exit(first, f"systole stop wiki {FORCED} && virsh desc wiki --config stopped", 0)
    expect_exit(first, f"systole service change wiki --prefer node1 {FORCED} && systole start wiki {FORCED}", 0)
    scenarios.expect(first.output("virsh desc wiki"), "stopped", "the description after an edit of the stopped guest")
    expect_exit(first, f"systole service change wiki --prefer none {FORCED}", 0)
    await_record(first, "chmod 777 /srv/data && virsh snapshot-create-as wiki top --disk-only")
    expect_exit(first, "systole undo --dry-run || true", 0, "wiki-prefers")
    engines.cut_power(site, qemu("wiki"), qemu("other"), "true")
    expect_exit(second, "virsh domblklist wiki", 0, "wiki.top")
    expect_exit(second, "virsh setmem wiki 15M --config && systole sync wiki --yes", 0, "There is nothing to copy")


def added_again(site: rack.Rack) -> None:
    """`service add` takes the definition of the user's node, and neither that of the other node nor the recorded one."""
    first, second = site.nodes
    expect_exit(first, f"systole service remove wiki {FORCED}", 0)
    first.run("virsh desc wiki --config later")
    expect_exit(first, f"{ADD} wiki {MOUNT} --vm wiki --prefer node2", 0, "node2 gets the definition", "an earlier service")
    expect_on(site, qemu("wiki"), 2)
    scenarios.expect(second.output("virsh desc wiki"), "later", "the description")


def snapshot_of_release_5(site: rack.Rack) -> None:
    """A node of that release records only a digest of the disks. No other node boots the image below its snapshot."""
    second = site.nodes[1]
    second.run(f"systole stop wiki {FORCED}")
    second.run("crm_attribute --type crm_config --name systole-disks-1-wiki --update '0123456789abcdef node3'")
    expect_exit(second, f"systole start wiki {FORCED}", 4, "had other disks on node3")
    expect_on(site, qemu("wiki"))


def unrecorded_snapshot(site: rack.Rack) -> None:
    """The owner has died before it could record a snapshot. An overlay from before the last write does not count."""
    first = site.nodes[0]
    overlay = "qemu-img create -f qcow2 -F raw -b /srv/late.img"
    first.run(f"truncate --size 1M /srv/late.img && {overlay} /srv/late.merged && sleep 5 && touch /srv/late.img")
    first.run(f"chmod 666 /srv/late.img && {overlay} /srv/late.top")
    define(first, "late", "/srv/late.img")
    agent = "OCF_RESKEY_name=late /usr/lib/ocf/resource.d/systole/vm"
    on_node = "OCF_RESKEY_CRM_meta_timeout=20000 OCF_RESKEY_CRM_meta_on_node"
    first.run(f"virsh start late && OCF_RESKEY_CRM_meta_interval=1 {on_node}=node2 {agent} monitor && virsh destroy late")
    expect_exit(first, f"{on_node}=node1 {agent} start", 5, "/srv/late.top is a newer snapshot")
    expect_exit(first, f"rm /srv/late.top && {on_node}=node1 {agent} start && virsh destroy late && {agent} forget", 0)


def later_devices(site: rack.Rack) -> None:
    """A guest gets a volume of a pool, and then a machine type that its standby lacks."""
    first, second = site.nodes
    # The earlier parts have left a guest that cannot start, and disks on one node. Each machine has a UUID of its own.
    first.run(f"systole service remove wiki {FORCED} && rm /srv/late.*")
    first.run("systole set cluster check-ignore=file-differs:/etc/libvirt/libvirtd.conf --yes")
    define(first, "pooled")
    expect_exit(first, f"{ADD} pooled --vm pooled --prefer node1", 0)
    engines.await_standby(first, "pooled", "ready")
    pool = "mkdir -p /var/lib/pool && virsh pool-create-as local dir --target /var/lib/pool"
    write(first.root, "/root/disk.xml",
          "<disk type='volume'><source pool='local' volume='data.img'/><target dev='vdb' bus='virtio'/></disk>")
    first.run(f"{pool} && virsh vol-create-as local data.img 1M && virsh attach-device pooled /root/disk.xml --config")
    engines.await_standby(first, "pooled", "not_ready", "keeps data in /var/lib/pool/data.img")
    assert "guest-differs:/run/libvirt/storage/local.xml" in findings(first)
    second.run(pool)
    assert not [each for each in findings(first) if each.startswith("guest-differs")]
    first.run("sed -i \"s/machine='[^']*'/machine='pc-q35-99'/\" /etc/libvirt/qemu/pooled.xml")
    assert "guest-differs:pc-q35-99" in findings(first)


def run_guests(lab: scenarios.Lab) -> None:
    """Each part begins where the one before has ended."""
    with rack.new_rack(lab, 2, PACKAGES, prepare) as site:
        for part in (set_up, by_force, objections, take_over, migrate, refused_migration, power, saved_in_maintenance, on_mount,
                     newcomer, one_definition, added_again, snapshot_of_release_5, unrecorded_snapshot, later_devices):
            part(site)
