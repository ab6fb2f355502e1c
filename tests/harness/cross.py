"""The cross compiler and the emulator for arm64.

Debian 12 and 13 have no GCC 16, so both come from Debian testing and stay in a root of their own. A build mounts that root, and
starts its programs with their own loader and libraries. Only the C++ library of testing gets into the packages, and that is
linked statically. The C library and all other libraries are those of the release.
"""

import pathlib
import re
import shutil

from tests.harness import root as roots

ARCHITECTURE = "arm64"
TRIPLET = "aarch64-linux-gnu"
GCC = "16"
MOUNT = "/opt/cross"
PACKAGES = f"g++-{GCC}-{TRIPLET} qemu-user"
# For the build and its unit tests.
NATIVE_TOOLS = "ccache:native, iproute2:native"
# The compiler would prefer testing's C library to that of the release.
PRUNE = "dpkg --remove --force-depends libc6-dev-arm64-cross libc6-arm64-cross linux-libc-dev-arm64-cross"
LOADER = f"{MOUNT}/usr/lib/x86_64-linux-gnu/ld-linux-x86-64.so.2 --library-path {MOUNT}/usr/lib/x86_64-linux-gnu"
BINUTILS = ("ar", "as", "ld", "nm", "objcopy", "objdump", "ranlib", "readelf", "strip")
# The compiler looks here first for the programs that it starts, and for its libraries.
HELPERS = "/usr/local/libexec/cross/"
# The tests need the static runtime too, because the release has no shared one of this GCC.
COMPILER_OPTIONS = f"-B{HELPERS} -static-libstdc++ -static-libgcc"


def install_tools(root: roots.Root) -> None:
    """Fills the root of the compiler."""
    roots.copy_apt_settings(root.path)
    roots.add_source(root.path, "testing")
    root.run("apt-get update -q")
    root.install("--target-release testing", PACKAGES)
    root.run(PRUNE)


def tool_layers(work: pathlib.Path) -> list[pathlib.Path]:
    """The layers of the compiler's root, which is made once. `work` is the folder of the roots for Debian 13."""
    return roots.made(work, "cross-tools", [roots.make_base(work, "13")], [PACKAGES.encode(), PRUNE.encode()], install_tools)


def emulator(work: pathlib.Path) -> pathlib.Path:
    """A static program that runs programs for arm64."""
    return tool_layers(work)[0] / "usr/bin/qemu-aarch64"


def install_dependencies(root: roots.Root, control: pathlib.Path) -> None:
    """Installs the build dependencies of a control file for arm64. `apt-get build-dep` would add two compilers that are too old.

    There is no mold, because only GNU ld works around erratum 843419 of the Cortex-A53.
    """
    roots.copy_apt_settings(root.path)
    dependencies = re.findall(r"^Build-Depends:((?:\n .*)+)", control.read_text(encoding="utf-8"), re.M)[0]
    root.run(f"dpkg --add-architecture {ARCHITECTURE} && apt-get update -q")
    root.run(f'apt-get satisfy -y -q --no-install-recommends --host-architecture {ARCHITECTURE} "$WANTED"',
             WANTED=" ".join(f"{NATIVE_TOOLS}, libc6-dev, {dependencies}".split()).rstrip(","))


def lend_program(root: roots.Root, command: str, program: str, options: str = "") -> None:
    """Writes a script that starts a program of the compiler's root."""
    script = root.file(command)
    script.parent.mkdir(parents=True, exist_ok=True)
    script.write_text(f'#!/bin/sh\nexec {LOADER} {MOUNT}{program} {options} "$@"\n')
    # ccache identifies a compiler by its time.
    shutil.copystat(root.file(MOUNT + program), script)


def lend_compiler(root: roots.Root, work: pathlib.Path) -> None:
    """Mounts the compiler's root, and puts its commands and the emulator into /usr/local/bin."""
    tools = root.file(MOUNT)
    tools.mkdir(parents=True)
    roots.run("mount", "-t", "overlay", "-o", "ro,lowerdir=" + ":".join(map(str, tool_layers(work))), "overlay", tools)
    for name in BINUTILS:
        lend_program(root, f"/usr/local/bin/{TRIPLET}-{name}", f"/usr/bin/{TRIPLET}-{name}")
    for name in ("gcc", "g++"):
        lend_program(root, f"/usr/local/bin/{TRIPLET}-{name}", f"/usr/bin/{TRIPLET}-{name}-{GCC}", COMPILER_OPTIONS)
    for name in ("as", "ld"):
        lend_program(root, HELPERS + name, f"/usr/bin/{TRIPLET}-{name}")
    for name in ("cc1", "cc1plus", "collect2"):
        lend_program(root, HELPERS + name, f"/usr/libexec/gcc-cross/{TRIPLET}/{GCC}/{name}")
    # The C++ library calls one function that Debian 12 lacks. The older one differs only in that it reads no binary numbers.
    root.run(f"/usr/local/bin/{TRIPLET}-objcopy --redefine-sym __isoc23_strtoul=strtoul"
             f" {MOUNT}/usr/lib/gcc-cross/{TRIPLET}/{GCC}/libstdc++.a {HELPERS}libstdc++.a")
    root.file("/usr/local/bin/qemu-aarch64").symlink_to(f"{MOUNT}/usr/bin/qemu-aarch64")
