"""Runs on a node: member.py NODE-ID NODES MILLISECONDS. The members of a process group multicast in turns.

Before each message, a member waits for a random time up to MILLISECONDS, as it would for an agent.
Prints "message TIME DELAY" for each message of the previous node, and "members TIME COUNT" for each change of the group.
"""

import ctypes
import random
import struct
import sys
import time

CS_OK, CS_DISPATCH_BLOCKING, CPG_TYPE_AGREED = 1, 3, 2


def main(own: int, count: int, work_ms: int) -> None:
    """Runs until the node goes off."""
    cpg, handle = ctypes.CDLL("libcpg.so.4"), ctypes.c_uint64()

    def send() -> None:
        time.sleep(random.uniform(0, work_ms / 1000))
        now = ctypes.c_double(time.monotonic())
        while cpg.cpg_mcast_joined(handle, CPG_TYPE_AGREED, struct.pack("PN", ctypes.addressof(now), 8), 1) != CS_OK:
            time.sleep(0.01)

    @ctypes.CFUNCTYPE(None, ctypes.c_uint64, ctypes.c_void_p, ctypes.c_uint32, ctypes.c_uint32, ctypes.POINTER(ctypes.c_double))
    def deliver(_handle, _group, sender, _pid, sent) -> None:
        if sender % count + 1 == own:
            print("message", time.monotonic(), time.monotonic() - sent[0], flush=True)
            send()

    @ctypes.CFUNCTYPE(None, ctypes.c_uint64, ctypes.c_void_p, ctypes.c_void_p, ctypes.c_size_t)
    def change(_handle, _group, _members, size) -> None:
        print("members", time.monotonic(), size, flush=True)
        if size == count and own == 1:
            send()

    callbacks = struct.pack("PP", *(ctypes.cast(each, ctypes.c_void_p).value for each in (deliver, change)))
    while cpg.cpg_initialize(ctypes.byref(handle), callbacks) != CS_OK:
        time.sleep(0.1)
    while cpg.cpg_join(handle, struct.pack("I128s", 5, b"bench")) != CS_OK:
        time.sleep(0.1)
    cpg.cpg_dispatch(handle, CS_DISPATCH_BLOCKING)


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
