"""Debian roots to install packages into: one debootstrapped base, and layers over it.

Needs root, overlayfs and the mirror that apt on this machine uses. Nothing outside of the given folder changes, as long as
the caller is in a mount namespace of its own.
"""

import hashlib
import os
import pathlib
import shutil
import sys

from tests.harness import lab as labs

NO_SERVICES = "#!/bin/sh\nexit 101\n"
DEBIANS = ("pacemaker", "pacemaker-cli-utils", "pacemaker-common")
# The supported releases of Debian. "testing" is a root of the newest one that takes its packages from testing.
CODENAMES = {"12": "bookworm", "13": "trixie", "testing": "trixie"}


def run(*command, timeout=1800, **options):
    """Runs a command of the host, with enough time to install packages."""
    return labs.run(*command, timeout=timeout, **options)


def codename_of(root):
    """The codename of the Debian in a folder."""
    lines = (root / "usr/lib/os-release").read_text().splitlines()
    return next(line.split("=", 1)[1].strip('"') for line in lines if line.startswith("VERSION_CODENAME="))


def host_release():
    """The codename of this machine's Debian."""
    return codename_of(pathlib.Path("/"))


def host_debian():
    """The key of CODENAMES for this machine, or None if it runs another system."""
    return next((debian for debian, codename in CODENAMES.items() if codename == host_release()), None)


def work_folder(work, debian):
    """Where the roots of a release are kept: in `work` for this machine's release, and below it for the others."""
    return work if CODENAMES[debian] == host_release() else work / CODENAMES[debian]


def host_mirror(release):
    """The address from which apt on this machine takes the release."""
    listed = run("apt-get", "indextargets", "--format", "$(REPO_URI) $(CODENAME) $(COMPONENT)",
                 "Identifier: Packages").stdout
    for line in listed.splitlines():
        uri, codename, component = line.split()
        if codename == release and component == "main":
            return uri
    raise labs.LabError(f"apt on this machine has no source of {release} main")


def add_source(root, suite):
    """Lets apt in a root install from a suite on this machine's mirror."""
    (root / "etc/apt/sources.list.d").mkdir(exist_ok=True)
    (root / f"etc/apt/sources.list.d/{suite}.list").write_text(f"deb {host_mirror(host_release())} {suite} main\n")


def copy_apt_settings(root):
    """The sources, keys, proxies and preferences of this machine, but nothing that deletes downloads. A root of another
    release gets that release from this machine's mirror instead."""
    for name in ("sources.list", "sources.list.d", "keyrings", "trusted.gpg.d", "auth.conf.d", "apt.conf.d"):
        source, target = pathlib.Path("/etc/apt") / name, root / "etc/apt" / name
        if source.is_dir():
            target.mkdir(parents=True, exist_ok=True)
            for file in source.iterdir():
                if file.is_file() and not file.name.startswith("docker-"):
                    shutil.copy(file, target)
        elif source.exists():
            shutil.copy(source, target)
        elif target.is_file():
            target.unlink()
    if codename_of(root) == host_release():
        for key in pathlib.Path("/usr/share/keyrings").glob("debian-archive-*"):
            shutil.copy(key, root / "usr/share/keyrings")
    else:
        shutil.rmtree(root / "etc/apt/sources.list.d")
        (root / "etc/apt/sources.list").write_text("")
        add_source(root, codename_of(root))
    (root / "etc/apt/apt.conf.d/99keep").write_text('APT::Keep-Downloaded-Packages "true";\n')
    # A root that a power cut damages is made again, so dpkg need not wait for the disk.
    (root / "etc/dpkg/dpkg.cfg.d/unsafe-io").write_text("force-unsafe-io\n")
    for name in ("resolv.conf", "hosts"):
        shutil.copy(f"/etc/{name}", root / "etc" / name)
    policy = root / "usr/sbin/policy-rc.d"
    policy.write_text(NO_SERVICES)
    policy.chmod(0o755)


class Root:
    """A root file system: what `layers` below have, and its own changes over them."""

    # A root of another architecture needs an emulator before chroot, and more time.
    launcher: tuple[str, ...] = ()
    command_seconds = 1800

    def __init__(self, folder, name, *layers):
        self.name = name
        self.upper = folder / name / "upper"
        self.path = folder / name / "root"
        self.layers = layers
        self.archives = folder / "archives"
        self.work = folder / name / "work"

    def mount(self):
        for path in (self.upper, self.path, self.work, self.archives / "partial"):
            path.mkdir(parents=True, exist_ok=True)
        lower = ":".join(str(layer) for layer in self.layers)
        run("mount", "-t", "overlay", "-o", f"lowerdir={lower},upperdir={self.upper},workdir={self.work}", "overlay",
            self.path)
        run("mount", "--bind", self.archives, self.path / "var/cache/apt/archives")
        run("mount", "-t", "proc", "proc", self.path / "proc")
        run("mount", "-t", "tmpfs", "tmpfs", self.path / "dev/shm")
        run("mount", "-t", "tmpfs", "-o", "mode=755", "tmpfs", self.path / "run")
        # /var/lock leads there, and packages unpack into it.
        (self.path / "run/lock").mkdir()
        return self

    def unmount(self):
        for part in ("run", "dev/shm", "proc", "var/cache/apt/archives", ""):
            run("umount", "-l", self.path / part, check=False)

    def run(self, command, check=True, **environment):
        """A shell command in the root; returns its CompletedProcess."""
        clean = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/root", "LC_ALL": "C.UTF-8", "TERM": "dumb",
                 "DEBIAN_FRONTEND": "noninteractive"}
        return run(*self.launcher, "chroot", self.path, "sh", "-c", command, check=check, env=dict(clean, **environment),
                   timeout=self.command_seconds)

    def output(self, command, **environment):
        return self.run(command, **environment).stdout.strip()

    def file(self, path):
        return self.path / path.lstrip("/")

    def install(self, *words, simulate=False):
        """apt-get install; a configuration file that was changed is kept."""
        options = "-s" if simulate else "--no-install-recommends"
        return self.run(f"apt-get install -y -q {options} -o Dpkg::Options::=--force-confold " + " ".join(words)).stdout

    def state(self, package):
        """dpkg's word for it: installed, config-files, or not-installed."""
        done = self.run(f"dpkg-query -W -f '${{db:Status-Status}}' {package} 2>/dev/null", check=False)
        return done.stdout.strip() if done.returncode == 0 else "not-installed"

    def mode(self, path):
        return self.output(f"stat -c '%a %U:%G' {path}")


class Lab:
    """The roots of a run, which are all unmounted at its end."""

    def __init__(self, work, base, packages, debian):
        self.work, self.base, self.packages, self.debian = work, base, packages, debian
        self.mounted = []

    def unmount(self):
        while self.mounted:
            self.mounted.pop().unmount()

    def root(self, name):
        """A clean root with this machine's apt settings, its lists fetched, and the packages in /packages."""
        shutil.rmtree(self.work / name, ignore_errors=True)
        made = Root(self.work, name, self.base).mount()
        self.mounted.append(made)
        copy_apt_settings(made.path)
        made.run("apt-get update -q")
        made.file("/packages").mkdir()
        for package in self.packages:
            shutil.copy(package, made.file("/packages"))
        return made

    def copies(self, root, count):
        """So many roots that begin as `root` is, which cannot be used any longer."""
        self.mounted.remove(root)
        root.unmount()
        for number in range(1, count + 1):
            name = f"{root.name}-{number}"
            shutil.rmtree(self.work / name, ignore_errors=True)
            self.mounted.append(Root(self.work, name, root.upper, *root.layers).mount())
        return self.mounted[-count:]


def make_base(folder, debian=None):
    """A minimal root of a release, by default this machine's, made once."""
    base = folder / "base"
    if (base / "etc/debian_version").exists() and not (base / "debootstrap").exists():
        return base
    shutil.rmtree(base, ignore_errors=True)
    folder.mkdir(parents=True, exist_ok=True)
    release = CODENAMES[debian] if debian else host_release()
    run("debootstrap", "--variant=minbase", "--include=ca-certificates", release, base, host_mirror(host_release()))
    return base


def made(work, name, layers, inputs, fill):
    """The layers of a root that `fill` has filled; made anew when its inputs or the layers below have changed."""
    below = [(layer.parent / "filled").read_bytes() for layer in layers if (layer.parent / "filled").exists()]
    digest = hashlib.sha256(b"\0".join([*below, *inputs])).hexdigest()
    stamp = work / name / "filled"
    upper = work / name / "upper"
    if not stamp.exists() or stamp.read_text() != digest:
        shutil.rmtree(work / name, ignore_errors=True)
        root = Root(work, name, *layers).mount()
        try:
            fill(root)
        finally:
            root.unmount()
        stamp.write_text(digest)
    return [upper, *layers]


def enter_mount_namespace():
    """Executes this program again in a mount namespace of its own, so that its mounts end with it."""
    if "SYSTOLE_OWN_MOUNTS" not in os.environ:
        os.environ["SYSTOLE_OWN_MOUNTS"] = "1"
        os.execvp("unshare", ["unshare", "--mount", "--propagation", "private", sys.executable, *sys.orig_argv[1:]])


def switch(root, packages):
    """Puts this project's packages in the place of Debian's Pacemaker, as an administrator switches a node."""
    root.file("/packages").mkdir()
    for package in packages:
        shutil.copy(package, root.file("/packages"))
    root.install("/packages/*.deb")
    root.run("apt-get purge -y -q " + " ".join(DEBIANS))
    shutil.rmtree(root.file("/packages"))


def newer(package, folder):
    """The same package under a later version, as a release would have it; returns its path."""
    return with_version(package, folder, "{}+next")


def with_version(package: pathlib.Path, folder: pathlib.Path, pattern: str) -> pathlib.Path:
    """The same package under another version; returns its path. In `pattern`, {} stands for the present version."""
    folder.mkdir(parents=True, exist_ok=True)
    content = folder / package.stem
    shutil.rmtree(content, ignore_errors=True)
    run("dpkg-deb", "--raw-extract", package, content)
    control = content / "DEBIAN/control"
    text = control.read_text()
    version = next(line.split()[1] for line in text.splitlines() if line.startswith("Version:"))
    other = pattern.format(version)
    control.write_text(text.replace(f"Version: {version}", f"Version: {other}")
                       .replace(f"(= {version})", f"(= {other})"))
    target = folder / package.name.replace(f"_{version}_", f"_{other}_")
    run("dpkg-deb", "--root-owner-group", "-Znone", "--build", content, target)
    shutil.rmtree(content)
    return target


