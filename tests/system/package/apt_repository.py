"""Real apt on a clean root installs and upgrades from the repository, and refuses it after a change."""

import contextlib
import functools
import hashlib
import http.server
import pathlib
import shutil
import tempfile
import threading
from collections.abc import Iterator

from tests.harness import repository
from tests.harness import root as roots
from tests.system.package.scenarios import OURS, Lab, expect

QUIETLY = "-y -q --no-install-recommends"
SOURCES = "/etc/apt/sources.list.d/systole.sources"
# The method copy: of Debian 13 does not name the reason.
MISMATCH = ("Hash Sum mismatch", "Undetermined Error")
UPDATE_OURS = f"apt-get update -q --error-on=any -oDir::Etc::SourceList={SOURCES} -oDir::Etc::SourceParts=- --no-list-cleanup"


class Builder:
    """The user who publishes the packages."""

    def __init__(self, lab: Lab, home: pathlib.Path, output: pathlib.Path) -> None:
        self.lab, self.home, self.output = lab, home, output
        self.suite = f"debian{lab.debian}"
        self.packages = lab.packages[0].parent

    def publish(self, *options: str) -> str:
        """Makes the repository, and returns the messages."""
        return repository.publish(self.output, self.home, *options, f"{self.suite}={self.packages}").stdout

    def build_again(self) -> None:
        """The next publish() has packages with a later version."""
        for package in self.lab.packages:
            roots.newer(package, self.home / "next")
        self.packages = self.home / "next"

    def file(self, pattern: str) -> pathlib.Path:
        """The only published file that matches."""
        (found,) = self.output.rglob(pattern)
        return found


@contextlib.contextmanager
def new_home() -> Iterator[pathlib.Path]:
    """A home whose gpg-agent ends with it."""
    with tempfile.TemporaryDirectory() as home:
        try:
            yield pathlib.Path(home)
        finally:
            roots.run("gpgconf", "--homedir", f"{home}/.gnupg", "--kill", "gpg-agent", check=False)


class Files(http.server.SimpleHTTPRequestHandler):
    """Always sends the file, because the test changes it within a second."""

    def send_head(self):
        del self.headers["If-Modified-Since"]
        return super().send_head()

    def log_message(self, *_):
        pass


@contextlib.contextmanager
def web_server(folder: pathlib.Path) -> Iterator[str]:
    """Serves a folder on loopback, and yields its address."""
    with http.server.ThreadingHTTPServer(("127.0.0.1", 0), functools.partial(Files, directory=folder)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()


def expect_refusal(root: roots.Root, command: str, *reasons: str) -> None:
    """The command fails for one of the reasons."""
    done = root.run(command, check=False)
    assert done.returncode != 0 and any(reason in done.stdout for reason in reasons), f"{command}:\n{done.stdout}"


def expect_version(root: roots.Root, is_later: bool) -> None:
    """All three packages are installed from the first build, or from the later one."""
    for package in OURS:
        expect(root.state(package), "installed", package)
        expect(root.output(f"dpkg-query -W -f '${{Version}}' {package}").endswith("+next"), is_later, f"a later {package}")
    assert root.output("systole --version").startswith("Systole ")


def refuse_changes_and_upgrade(root: roots.Root, builder: Builder) -> None:
    """Somebody changes a package, then its index, then the signed list, and then signs with another key."""
    builder.build_again()
    assert "has changed" not in builder.publish()
    package, index, release = (builder.file(name) for name in ("systole_*.deb", "Packages", "InRelease"))
    original = {path: path.read_bytes() for path in (package, index)}

    def adopt(changed: pathlib.Path, listing: pathlib.Path) -> None:
        text = listing.read_text()
        for name in ("md5", "sha1", "sha256", "sha512"):
            text = text.replace(*(hashlib.new(name, data).hexdigest() for data in (original[changed], changed.read_bytes())))
        listing.write_text(text)

    # The package is not compressed, so it stays valid and keeps its size.
    package.write_bytes(original[package].replace(b"high-availability", b"HIGH-AVAILABILITY"))
    assert package.read_bytes() != original[package]
    adopt(package, index)
    expect_refusal(root, UPDATE_OURS, *MISMATCH)
    signed = release.read_bytes()
    adopt(index, release)
    expect_refusal(root, UPDATE_OURS, "BADSIG", "Message has been manipulated")
    release.write_bytes(signed)
    index.write_bytes(original[index])
    root.run(UPDATE_OURS)
    expect_refusal(root, f"apt-get upgrade {QUIETLY}", *MISMATCH)
    with new_home() as stranger:
        assert "The key has changed" in repository.publish(builder.output, stranger, "--key=",
                                                           f"{builder.suite}={builder.packages}").stdout
    expect_refusal(root, UPDATE_OURS, "NO_PUBKEY", "Missing key")
    expect_version(root, is_later=False)


def upgrade(root: roots.Root) -> None:
    """The usual two commands find the later build."""
    root.run(f"{UPDATE_OURS} && apt-get upgrade {QUIETLY}")
    expect_version(root, is_later=True)


def clean_root(lab: Lab) -> roots.Root:
    """The shared cache of downloads must not have our packages, or apt would not fetch them."""
    root = lab.root("repository")
    for package in root.archives.glob("systole*.deb"):
        package.unlink()
    root.file("/etc/apt/apt.conf.d/99loopback").write_text('Acquire::http::Proxy::127.0.0.1 "DIRECT";\n')
    return root


def from_folder(lab: Lab) -> None:
    """One command installs from a folder, with the generated key."""
    root = clean_root(lab)
    install = "sh '/srv/our packages/install'"
    with new_home() as home:
        builder = Builder(lab, home, root.file("/srv/our packages"))
        repository.publish(builder.output, home, f"debian11={builder.packages}")
        expect_refusal(root, f"{install} systole", f"has no packages for {builder.suite}")
        assert not root.file(SOURCES).exists()
        builder.publish()
        expect((home / ".local/share/systole/signing-key").stat().st_mode & 0o777, 0o700, "the mode of the key's folder")
        expect({path.name for path in builder.output.iterdir()},
               {"dists", "pool", "install", "systole.asc", f"{builder.suite}.sources"}, "the published files")
        root.run(f"{install} systole {QUIETLY}")
        assert "trusted" not in root.file(SOURCES).read_text().lower()
        assert "Inst systole-remote " in root.install("systole-remote", simulate=True)
        refuse_changes_and_upgrade(root, builder)
        builder.publish()
        upgrade(root)


def from_web_server(lab: Lab) -> None:
    """The .sources file is all that a node needs. The user has named the key, and later runs remember it."""
    root = clean_root(lab)
    with new_home() as home, web_server(home / "www") as url:
        builder = Builder(lab, home, home / "www")
        refused = repository.publish(builder.output, home, "--key=admin@example.org", f"debian12={builder.packages}", check=False)
        assert refused.returncode == 1 and "no secret key" in refused.stdout and not builder.output.exists(), refused.stdout
        roots.run("gpg", "--batch", "--homedir", home / ".gnupg", "--passphrase", "", "--quick-generate-key", "admin@example.org",
                  "ed25519")
        builder.publish(f"--url={url}", "--key=admin@example.org")
        assert not (home / ".local").exists()
        shutil.copy(builder.file("*.sources"), root.file(SOURCES))
        root.run(f"apt-get update -q && apt-get install systole {QUIETLY}")
        refuse_changes_and_upgrade(root, builder)
        builder.publish("--key=admin@example.org")
        expect(builder.file("*.sources").read_text(), root.file(SOURCES).read_text(), "the .sources file of a later run")
        upgrade(root)


TESTS = {"repository": from_folder, "repository-http": from_web_server}
