"""Runs a command, and all programs that it starts, with an emulator for the programs of arm64.

Usage: python3 emulation.py EMULATOR COMMAND...
The kernel learns of the emulator only in a new user namespace, so the rest of the machine does not change. That needs root and
Linux 6.7. On an older kernel, install qemu-user-static, which registers its emulators for the whole machine.
"""

import ctypes
import os
import pathlib
import subprocess
import sys

BINFMT = pathlib.Path("/proc/sys/fs/binfmt_misc")
NAME = "qemu-aarch64"
CLONE_NEWNS, CLONE_NEWUSER = 0x00020000, 0x10000000
# The ELF header of a program or a shared object for AArch64.
MAGIC = r"\x7fELF\x02\x01\x01" + r"\x00" * 9 + r"\x02\x00\xb7\x00"
MASK = r"\xff" * 7 + r"\x00" + r"\xff" * 8 + r"\xfe\xff\xff\xff"
# A program keeps its argv[0], and the kernel opens the emulator at once, so that it also works in a chroot.
FLAGS = "PF"


def launcher(emulator: pathlib.Path) -> tuple[str, ...]:
    """The words to put before a command."""
    return sys.executable, "-I", __file__, str(emulator)


def enter_user_namespace() -> None:
    """All users and groups keep their numbers. Only a process outside of the namespace may arrange that."""
    maps = "; ".join(f"echo 0 0 4294967295 >/proc/{os.getpid()}/{kind}_map" for kind in ("uid", "gid"))
    with subprocess.Popen(["sh", "-ec", f"read -r _; {maps}"], stdin=subprocess.PIPE) as outside:
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWUSER | CLONE_NEWNS) != 0:
            sys.exit(f"emulation.py: cannot make a user namespace: {os.strerror(ctypes.get_errno())}")
        outside.communicate(b"\n")
    if outside.returncode != 0:
        sys.exit("emulation.py: cannot map the users into the namespace; this needs root")


def main() -> None:
    """Replaces this process with the command."""
    emulator, *command = sys.argv[1:]
    if not (BINFMT / NAME).exists():
        enter_user_namespace()
        if subprocess.run(["mount", "-t", "binfmt_misc", "binfmt_misc", BINFMT], check=False).returncode != 0:
            sys.exit("emulation.py: programs for arm64 need Linux 6.7, or the package qemu-user-static")
        (BINFMT / "register").write_text(f":{NAME}:M::{MAGIC}:{MASK}:{emulator}:{FLAGS}", encoding="ascii")
    os.execvp(command[0], command)


if __name__ == "__main__":
    main()
