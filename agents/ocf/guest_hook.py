#!/usr/bin/python3 -I
"""The start condition of the guests of ocf:systole:vm, as a hook of libvirt: guest-hook NAME prepare|migrate begin.

A guest of the cluster starts only with the agent's permit, in maintenance, or as the target of a migration. The hook must not
call libvirt, which waits for it."""

import subprocess
import sys
import time
from pathlib import Path
from xml.etree import ElementTree

CIB = Path("/var/lib/pacemaker/cib/cib.xml")
ARRIVAL_SECONDS = 60


def resources_of(name: str) -> set[str]:
    """The resources that run this guest, according to the node's stored configuration."""
    try:
        guests = ElementTree.parse(CIB).findall("configuration//primitive[@provider='systole'][@type='vm']")
    except (OSError, ElementTree.ParseError):
        return set()
    return {guest.get("id", "") for guest in guests
            if any(pair.get("value") == name for pair in guest.findall("instance_attributes/*[@name='name']"))}


def is_managed(resources: set[str]) -> bool:
    """While the cluster does not run here, the other nodes may run the guest."""
    try:
        done = subprocess.run(["/usr/sbin/crm_mon", "--output-as=xml", "--inactive", "--exclude=all", "--include=resources"],
                              stdin=subprocess.DEVNULL, capture_output=True, check=True, timeout=20)
        status = ElementTree.fromstring(done.stdout)
    except (OSError, subprocess.SubprocessError, ElementTree.ParseError):
        return True
    return any(each.get("id") in resources and each.get("managed") != "false" and each.get("orphaned") != "true"
               for each in status.iter("resource"))


def is_arriving(marker: Path) -> bool:
    """libvirt announces an incoming migration just before it prepares the guest. The announcement counts once."""
    try:
        age = time.time() - marker.stat().st_mtime
        marker.unlink()
    except FileNotFoundError:
        return False
    return abs(age) < ARRIVAL_SECONDS


def main(name: str, operation: str) -> int:
    """Returns 1 to refuse the start. Any standard output would replace the definition of a migrating guest."""
    resources = resources_of(name)
    if not resources:
        return 0
    permit, arrival = Path(f"/run/systole-permit-1.{name}.guest"), Path(f"/run/systole-arrival-1.{name}.guest")
    if operation == "migrate":
        arrival.touch()
    elif not (is_arriving(arrival) or permit.exists()) and is_managed(resources):
        print(f"{name} starts only where the cluster runs it; see systole status. To start it by hand, use "
              "'systole maintenance on', or see admin/virtual-machines.md in the manual.", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], sys.argv[2]))
