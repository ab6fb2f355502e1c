"""Runs a command that builds packages in a root of a release of Debian.

Usage: python3 -m tests.system.package.build --debian 12|13|testing [--debian-tools | --cross [--emulate]] --work DIR
           --tree DIR COMMAND...
The command runs in the source tree, and may write into the tree's parent folder and into the compiler cache CCACHE_DIR. The
root has the tree's build dependencies and is kept in --work between runs. It borrows this machine's GCC and CMake, unless
--debian-tools is given. With --cross, it has the libraries and a compiler for arm64 instead; see tests/harness/cross.py.
With --emulate, the command can also start programs for arm64 without naming the emulator. Needs root.
"""

import argparse
import os
import pathlib
import shutil
import subprocess
import sys

from tests.harness import cross, emulation
from tests.harness import lab as labs
from tests.harness import root as roots

TOOLS = "build-essential ccache mold"
# Some unit tests make a user namespace, which the kernel forbids in a plain chroot.
BECOME_ROOT = 'mount --rbind "$0" "$0"; cd "$0"; mount --move . /; exec chroot . "$@"'


def install_dependencies(root, control, debian):
    """Installs the build dependencies of a control file, and the tools that make builds faster."""
    roots.copy_apt_settings(root.path)
    if debian == "testing":
        roots.add_source(root.path, "testing")
        root.run("apt-get update -q && apt-get dist-upgrade -y -q --no-install-recommends")
    root.file("/source/debian").mkdir(parents=True)
    shutil.copy(control, root.file("/source/debian"))
    root.run("apt-get update -q && apt-get build-dep -y -q --no-install-recommends /source")
    root.install(TOOLS)


def lend_tools(root, with_gcc):
    """Mounts the folders in which CMake and GCC are installed, and puts their commands into /usr/local/bin."""
    # These are PREFIX/bin/cmake and PREFIX/lib/gcc/TARGET/VERSION/libgcc.a.
    prefixes, names = {pathlib.Path(shutil.which("cmake")).resolve().parents[1]}, ["cmake", "ctest"]
    if with_gcc:
        prefixes.add(pathlib.Path(roots.run("g++", "-print-libgcc-file-name").stdout.strip()).resolve().parents[4])
        names += ["cc", "c++", "gcc", "g++"]
    if pathlib.Path("/usr") in prefixes:
        raise labs.LabError("a build in a root needs a GCC and a CMake that are installed outside of /usr itself")
    for prefix in prefixes:
        root.file(str(prefix)).mkdir(parents=True, exist_ok=True)
        roots.run("mount", "--bind", "--read-only", prefix, root.file(str(prefix)))
    for name in names:
        program, command = pathlib.Path(shutil.which(name)).resolve(), root.file(f"/usr/local/bin/{name}")
        if os.path.lexists(command):
            continue
        if any(program.is_relative_to(prefix) for prefix in prefixes):
            command.symlink_to(program)
        else:
            # ccache identifies a compiler by its time.
            shutil.copy2(program, command)


def mount_builder(work, control, arguments):
    """A new root over the one with the build dependencies. Builds of different kinds can run at the same time."""
    source_stanza = control.read_bytes().partition(b"\n\n")[0]
    name = "builder" + ("-testing" if arguments.debian == "testing" else "") + ("-debian-tools" if arguments.debian_tools else "")
    base = [roots.make_base(work, arguments.debian)]
    if arguments.cross:
        name += f"-{cross.ARCHITECTURE}"
        layers = roots.made(work, name, base, [source_stanza, cross.NATIVE_TOOLS.encode()],
                            lambda root: cross.install_dependencies(root, control))
    else:
        layers = roots.made(work, name, base, [source_stanza, TOOLS.encode()],
                            lambda root: install_dependencies(root, control, arguments.debian))
    shutil.rmtree(work / f"{name}-running", ignore_errors=True)
    return roots.Root(work, f"{name}-running", *layers).mount()


def main():
    """Returns the command's exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--debian", choices=roots.CODENAMES, required=True)
    compilers = parser.add_mutually_exclusive_group()
    compilers.add_argument("--debian-tools", action="store_true")
    compilers.add_argument("--cross", action="store_true")
    parser.add_argument("--emulate", action="store_true")
    parser.add_argument("--work", type=pathlib.Path, required=True)
    parser.add_argument("--tree", type=pathlib.Path, required=True)
    parser.add_argument("command", nargs=argparse.REMAINDER)
    arguments = parser.parse_args()
    roots.enter_mount_namespace()
    work, tree = roots.work_folder(arguments.work.resolve(), arguments.debian), arguments.tree.resolve()
    root = mount_builder(work, tree / "debian/control", arguments)
    if not arguments.debian_tools:
        lend_tools(root, with_gcc=not arguments.cross)
    tools = roots.work_folder(arguments.work.resolve(), "13")
    if arguments.cross:
        cross.lend_compiler(root, tools)
    for folder in filter(None, (str(tree.parent), os.environ.get("CCACHE_DIR"))):
        for path in (pathlib.Path(folder), root.file(folder)):
            path.mkdir(parents=True, exist_ok=True)
        roots.run("mount", "--bind", folder, root.file(folder))
    # The root has no other locales, and the compiler cache looks at the locale.
    inside = ["env", "--chdir", tree, "PATH=/usr/local/bin:/usr/sbin:/usr/bin", "LC_ALL=C.UTF-8", *arguments.command]
    enter = ["chroot", root.path]
    if arguments.emulate:
        roots.run("mount", "--rbind", "/sys", root.file("/sys"))
        roots.run("mount", "-t", "devpts", "-o", "newinstance,ptmxmode=666", "devpts", root.file("/dev/pts"))
        enter = [*emulation.launcher(cross.emulator(tools)), "unshare", "--mount", "sh", "-ec", BECOME_ROOT, root.path]
    return subprocess.run([*enter, *inside], check=False).returncode


if __name__ == "__main__":
    try:
        sys.exit(main())
    except labs.LabError as error:
        sys.exit(f"build.py: {error}")
