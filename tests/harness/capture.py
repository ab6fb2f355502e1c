"""Records all frames that cross the switch of a lab."""

import contextlib
import subprocess
import sys
from collections.abc import Iterator

from tests.harness import lab as labs

# It ends when its input is closed, and fails if the kernel has dropped a frame.
PROGRAM = """\
import select, socket, struct, sys
ALL_PROTOCOLS, SO_RCVBUFFORCE, SOL_PACKET, PACKET_STATISTICS = 3, 33, 263, 6
link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW)
link.setsockopt(socket.SOL_SOCKET, SO_RCVBUFFORCE, 1 << 28)
link.bind(("br0", ALL_PROTOCOLS))
print(flush=True)
frames = []
while link in select.select([link, sys.stdin], [], [])[0]:
    frames.append(link.recv(1 << 17))
sys.stdout.buffer.write(b"".join(frames))
sys.exit(struct.unpack("II", link.getsockopt(SOL_PACKET, PACKET_STATISTICS, 8))[1] > 0)
"""


@contextlib.contextmanager
def capturing(lab: labs.Lab) -> Iterator[bytearray]:
    """The result is filled at the end of the `with`."""
    frames = bytearray()
    labs.run("ip", "-n", lab.switch, "link", "set", "br0", "promisc", "on")
    with subprocess.Popen(["ip", "netns", "exec", lab.switch, sys.executable, "-c", PROGRAM], bufsize=0, stdin=subprocess.PIPE,
                          stdout=subprocess.PIPE) as child:
        assert child.stdout
        child.stdout.read(1)
        try:
            yield frames
        finally:
            frames += child.communicate()[0]
            labs.run("ip", "-n", lab.switch, "link", "set", "br0", "promisc", "off")
    if child.returncode != 0:
        raise labs.LabError("the capture has missed frames")
