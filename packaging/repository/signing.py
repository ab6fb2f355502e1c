"""The OpenPGP key that signs the apt repository."""

import contextlib
import dataclasses
import fcntl
import os
import pathlib
import subprocess
from collections.abc import Iterator

OWNER = "Systole packages"


class SigningError(Exception):
    """A key is missing or cannot sign."""


def gpg(home: pathlib.Path | None, *arguments: str | pathlib.Path) -> str:
    """Runs gpg on a key ring, by default the user's, and returns its output."""
    done = subprocess.run(["gpg", "--batch", *(["--homedir", str(home)] if home else []), *arguments],
                          capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise SigningError(done.stderr.strip())
    return done.stdout


def fingerprints(home: pathlib.Path | None, *names: str) -> list[str]:
    """The secret keys with these names, or all of them."""
    rows = [line.split(":") for line in gpg(home, "--with-colons", "--list-secret-keys", "--", *names).splitlines()]
    return [row[9] for previous, row in zip(rows, rows[1:]) if (previous[0], row[0]) == ("sec", "fpr")]


@dataclasses.dataclass(frozen=True)
class Key:
    """A secret key in the key ring `home`, or in the user's own."""

    home: pathlib.Path | None
    fingerprint: str

    def public(self) -> str:
        """The public key, as text."""
        return gpg(self.home, "--armor", "--export-options", "export-minimal", "--export", self.fingerprint)

    def sign(self, source: pathlib.Path, signed: pathlib.Path) -> None:
        """Writes a copy of a text with its signature."""
        gpg(self.home, "--local-user", self.fingerprint, "--digest-algo", "SHA512", "--output", signed, "--clearsign", source)


def default_home() -> pathlib.Path:
    """This is outside of the checkout, because the nodes keep trusting the key after the checkout is cleaned."""
    return pathlib.Path(os.environ.get("XDG_DATA_HOME") or pathlib.Path.home() / ".local/share", "systole/signing-key")


@contextlib.contextmanager
def named_key(name: str) -> Iterator[Key]:
    """A key of the user's own key ring."""
    try:
        found = fingerprints(None, name)
    except SigningError as error:
        raise SigningError(f"gpg has no secret key '{name}': {error}") from error
    if len(found) != 1:
        raise SigningError(f"gpg has {len(found)} secret keys that match '{name}'. Name one by its fingerprint.")
    yield Key(None, found[0])


@contextlib.contextmanager
def generated_key(home: pathlib.Path) -> Iterator[Key]:
    """The key in a key ring of its own. The first call generates it."""
    home.mkdir(mode=0o700, parents=True, exist_ok=True)
    # All checkouts of a user share the key.
    with open(home / "lock", "w", encoding="utf-8") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        try:
            if not fingerprints(home):
                gpg(home, "--passphrase", "", "--quick-generate-key", OWNER, "ed25519", "sign", "never")
            yield Key(home, fingerprints(home)[0])
        finally:
            subprocess.run(["gpgconf", "--homedir", home, "--kill", "gpg-agent"], check=False)
