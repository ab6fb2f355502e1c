"""Runs the playbook of doc/admin/changes.md with Debian's ansible-core. The hub is the control machine."""

import json
import re

from tests.harness import examples, rack
from tests.harness import lab as labs
from tests.harness.devices import ipmi
from tests.system.package import scenarios
from tests.system.package.cluster_commands import FORCED, expect_exit

PAGE = labs.SOURCE / "doc/admin/changes.md"
PACKAGES = "ansible-core fence-agents ipmitool nginx openipmi sudo"


def run_playbook(site: rack.Rack) -> None:
    """Only the first run and an edit change something."""
    first, hub = site.nodes[0], site.hub
    blocks = dict(re.findall(r"^```\w+\n# ([^\n]+)\n(.*?)^```", PAGE.read_text(), re.M | re.S))
    command = "cd /root && " + examples.commands("changes.md#run")[0]
    for name, text in {**blocks, "secrets.yaml": json.dumps({"ipmi_password": ipmi.PASSWORD})}.items():
        hub.root.file(f"/root/{name}").write_text(text)
    ipmi.start_devices(site)
    examples.compare("changes.md#run", expect_exit(hub, command, 0, "changed=5 "))
    hub.run("curl --fail http://192.0.2.100/")
    expect_exit(hub, command, 0, "changed=0 ")

    first.run(f"systole drain node2 {FORCED} && systole maintenance on web --yes && systemctl stop nginx")
    before = first.output("cibadmin --query --scope configuration")
    expect_exit(hub, command, 0, "changed=0 ")
    scenarios.expect(first.output("cibadmin --query --scope configuration"), before, "the configuration")

    hub.root.file("/root/services.yaml").write_text(blocks["services.yaml"] + "  spare:\n    address: 192.0.2.101\n")
    expect_exit(hub, command, 0, "changed=2 ")
    expect_exit(first, "ip address", 0, "192.0.2.101/")
    scenarios.expect([node.main_pid("nginx") for node in site.nodes], [0, 0], "the processes of the service in maintenance")


def follow_page(lab: scenarios.Lab) -> None:
    """The machines are new."""
    with rack.new_rack(lab, 2, PACKAGES) as site:
        run_playbook(site)
