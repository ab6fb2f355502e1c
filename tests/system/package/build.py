"""Runs a command that builds packages in a root of a release of Debian.

Usage: python3 -m tests.system.package.build --debian 12|13|testing [--debian-tools] --work DIR --tree DIR COMMAND...
The command runs in the source tree, and may write into the tree's parent folder and into the compiler cache CCACHE_DIR. The
root has the tree's build dependencies and is kept in --work between runs. It borrows this machine's GCC and CMake, unless
--debian-tools is given. Needs root.
"""

import argparse
import os
import pathlib
import shutil
import subprocess
import sys

from tests.harness import lab as labs
from tests.harness import root as roots

TOOLS = "build-essential ccache mold"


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


def lend_tools(root):
    """Mounts the folders in which GCC and CMake are installed, and puts their commands into /usr/local/bin."""
    libgcc = pathlib.Path(roots.run("g++", "-print-libgcc-file-name").stdout.strip()).resolve()
    # These are PREFIX/lib/gcc/TARGET/VERSION/libgcc.a and PREFIX/bin/cmake.
    prefixes = {libgcc.parents[4], pathlib.Path(shutil.which("cmake")).resolve().parents[1]}
    if pathlib.Path("/usr") in prefixes:
        raise labs.LabError("a build for another release needs a GCC and a CMake that are installed outside of /usr itself")
    for prefix in prefixes:
        root.file(str(prefix)).mkdir(parents=True, exist_ok=True)
        roots.run("mount", "--bind", "--read-only", prefix, root.file(str(prefix)))
    for name in ("cc", "c++", "gcc", "g++", "cmake", "ctest"):
        program, command = pathlib.Path(shutil.which(name)).resolve(), root.file(f"/usr/local/bin/{name}")
        if os.path.lexists(command):
            continue
        if any(program.is_relative_to(prefix) for prefix in prefixes):
            command.symlink_to(program)
        else:
            # ccache identifies a compiler by its time.
            shutil.copy2(program, command)


def main():
    """Returns the command's exit status."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--debian", choices=roots.CODENAMES, required=True)
    parser.add_argument("--debian-tools", action="store_true")
    parser.add_argument("--work", type=pathlib.Path, required=True)
    parser.add_argument("--tree", type=pathlib.Path, required=True)
    parser.add_argument("command", nargs=argparse.REMAINDER)
    arguments = parser.parse_args()
    roots.enter_mount_namespace()
    work, tree = roots.work_folder(arguments.work.resolve(), arguments.debian), arguments.tree.resolve()
    control = tree / "debian/control"
    source_stanza = control.read_bytes().partition(b"\n\n")[0]
    name = "builder" + ("-testing" if arguments.debian == "testing" else "") + ("-debian-tools" if arguments.debian_tools else "")
    layers = roots.made(work, name, [roots.make_base(work, arguments.debian)], [source_stanza, TOOLS.encode()],
                        lambda root: install_dependencies(root, control, arguments.debian))
    shutil.rmtree(work / "building", ignore_errors=True)
    root = roots.Root(work, "building", *layers).mount()
    if not arguments.debian_tools:
        lend_tools(root)
    for folder in filter(None, (str(tree.parent), os.environ.get("CCACHE_DIR"))):
        for path in (pathlib.Path(folder), root.file(folder)):
            path.mkdir(parents=True, exist_ok=True)
        roots.run("mount", "--bind", folder, root.file(folder))
    # The root has no other locales, and the compiler cache looks at the locale.
    inside = ["env", "--chdir", tree, "PATH=/usr/local/bin:/usr/sbin:/usr/bin", "LC_ALL=C.UTF-8", *arguments.command]
    return subprocess.run(["chroot", root.path, *inside], check=False).returncode


if __name__ == "__main__":
    try:
        sys.exit(main())
    except labs.LabError as error:
        sys.exit(f"build.py: {error}")
