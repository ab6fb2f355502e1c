"""Network faults whose length is exact. The start of a program such as `ip` can take a tenth of the shortest tolerance."""

import concurrent.futures
import contextlib
import dataclasses
import fcntl
import socket
import struct
from collections.abc import Iterator

from tests.harness.site import enter_network

# From linux/sockios.h and linux/if.h.
SIOCGIFFLAGS, SIOCSIFFLAGS, SIOCGIFINDEX, SIOCBRADDIF, SIOCBRDELIF = 0x8913, 0x8914, 0x8933, 0x89a2, 0x89a3
IFF_UP = 1
# A struct ifreq with flags, and one with an index.
FLAGS, INDEX = struct.Struct("16sH22x"), struct.Struct("16si20x")


@dataclasses.dataclass(frozen=True)
class SwitchPort:
    """A port of a bridge. Each fault begins and ends with one system call."""

    namespace: str  # the path of the bridge's network namespace
    bridge: str
    name: str

    def _socket(self) -> socket.socket:
        def create() -> socket.socket:
            enter_network(self.namespace)
            return socket.socket(type=socket.SOCK_DGRAM)

        # The socket stays in the namespace, and the thread that has entered it ends.
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            return thread.submit(create).result()

    @contextlib.contextmanager
    def down(self) -> Iterator[None]:
        """The machine on this port has no carrier."""
        with self._socket() as kernel:
            name, flags = FLAGS.unpack(fcntl.ioctl(kernel, SIOCGIFFLAGS, FLAGS.pack(self.name.encode(), 0)))
            fcntl.ioctl(kernel, SIOCSIFFLAGS, FLAGS.pack(name, flags & ~IFF_UP))
            yield
            fcntl.ioctl(kernel, SIOCSIFFLAGS, FLAGS.pack(name, flags))

    @contextlib.contextmanager
    def detached(self) -> Iterator[None]:
        """The machine keeps its carrier, but no packet passes."""
        with self._socket() as kernel:
            _, index = INDEX.unpack(fcntl.ioctl(kernel, SIOCGIFINDEX, INDEX.pack(self.name.encode(), 0)))
            fcntl.ioctl(kernel, SIOCBRDELIF, INDEX.pack(self.bridge.encode(), index))
            yield
            fcntl.ioctl(kernel, SIOCBRADDIF, INDEX.pack(self.bridge.encode(), index))
