"""A tiny guest that answers each byte on its serial port with a word from its disk."""

import base64

from tests.system.package import guests

BOOT_SECTOR = bytes.fromhex(
    "31c0 8ed8 8ec0 fb"  # clear DS and ES, and allow interrupts
    "ba0206 b80001 ef"  # enable ACPI's power button
    "f4 ba0006 ed f6c401 7407"  # loop: sleep for one tick; if the button was pressed,
    "ba0406 b80020 ef"  # switch off
    "bafd03 ec a801 74e7"  # loop unless the serial port has a byte
    "b80102 bb007e b90200 ba8000 cd13"  # read the second sector
    "baf803 ec be007e b90400 fc f36e ebca"  # take the byte, send four bytes of the sector, and loop
).ljust(510, b"\0") + b"\x55\xaa"
SERIAL_PORT = "<serial type='tcp'><source mode='bind' host='0.0.0.0' service='7000'/></serial>"
ASK = "echo | socat -t 5 - TCP:$HOST:7000,shut-none,readbytes=4"


def make_disk(path: str, word: str) -> str:
    """A script that writes a raw disk. The word has at most four letters."""
    content = base64.b64encode(BOOT_SECTOR + word.encode().ljust(4)).decode()
    return f"echo {content} | base64 -d >{path}; truncate -s 1M {path}\n"


def define(disk: str, disk_format: str) -> str:
    """A script that defines the guest `ledger`, or changes its definition."""
    text = guests.definition("ledger", disk).replace("'raw'", f"'{disk_format}'").replace("<devices>", f"<devices>{SERIAL_PORT}")
    text = text.replace("</name>", "</name><uuid>5b0c2f1e-7d43-4c55-9a10-3e6f8d2b9c01</uuid>")
    return f'echo "{text}" | virsh define /dev/stdin\n'
