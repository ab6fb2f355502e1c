"""Makes a signed apt repository from folders of packages, with a .sources file for each suite and the script `install`.

The options --url and --key are kept in OUTPUT.json for later runs. An empty value restores the default.
"""

import argparse
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

import signing

DEFAULT_URL = "copy:/srv/systole"
INSTALL = pathlib.Path(__file__).with_name("install")


class RepositoryError(Exception):
    """The input is wrong."""


def ftparchive(repository: pathlib.Path, *arguments: str) -> str:
    """The output of apt-ftparchive, whose paths are relative to the repository."""
    return subprocess.run(["apt-ftparchive", *arguments], cwd=repository, stdout=subprocess.PIPE, text=True, check=True).stdout


def add_build(repository: pathlib.Path, suite: str, folder: pathlib.Path) -> str:
    """Adds the packages of one build, and returns their description.

    Each architecture has a pool of its own, because each build makes its own systole-common.
    """
    daemons = list(folder.glob("systole_*.deb"))
    if len(daemons) != 1:
        raise RepositoryError(f"{folder} has {len(daemons)} versions of the package systole instead of one")
    _, version, architecture = daemons[0].stem.split("_")
    pool, index = f"pool/{suite}/{architecture}", repository / f"dists/{suite}/main/binary-{architecture}"
    (repository / pool).mkdir(parents=True)
    for package in (*folder.glob("*.deb"), *folder.glob("remote/*.deb")):
        shutil.copyfile(package, repository / pool / package.name)
    index.mkdir(parents=True)
    (index / "Packages").write_text(ftparchive(repository, "packages", pool), encoding="utf-8")
    return f"{suite} {architecture}: {version}"


def sign_suite(repository: pathlib.Path, suite: str, key: signing.Key) -> None:
    """Writes the signed list of a suite's indexes."""
    folder = repository / "dists" / suite
    fields = {"Origin": "Systole", "Label": "Systole", "Suite": suite, "Codename": suite, "Components": "main",
              "Architectures": " ".join(sorted(index.name.removeprefix("binary-") for index in folder.glob("main/binary-*")))}
    options = [f"-oAPT::FTPArchive::Release::{name}={value}" for name, value in fields.items()]
    release = folder / "Release"
    release.write_text(ftparchive(repository, *options, "release", f"dists/{suite}"), encoding="utf-8")
    key.sign(release, folder / "InRelease")
    release.unlink()


def sources(url: str, suite: str, public_key: str) -> str:
    """The key is part of the entry, so apt trusts it only for this repository."""
    key = "".join(f" {line or '.'}\n" for line in public_key.splitlines())
    return f"Types: deb\nURIs: {url}\nSuites: {suite}\nComponents: main\nSigned-By:\n{key}"


def publish(output: pathlib.Path, builds: list[tuple[str, pathlib.Path]], key: signing.Key, url: str = DEFAULT_URL) -> list[str]:
    """Replaces `output` when the new repository is complete. Returns a description of each pair of suite and folder."""
    if output.exists() and any(output.iterdir()) and not (output / "systole.asc").exists():
        raise RepositoryError(f"{output} is not a repository of Systole, so it is not replaced")
    output.parent.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(dir=output.parent) as scratch:
        repository, public_key = pathlib.Path(scratch, "new"), key.public()
        descriptions = [add_build(repository, suite, folder) for suite, folder in builds]
        for suite in {suite for suite, _ in builds}:
            sign_suite(repository, suite, key)
            (repository / f"{suite}.sources").write_text(sources(url, suite, public_key), encoding="utf-8")
        (repository / "systole.asc").write_text(public_key, encoding="utf-8")
        shutil.copyfile(INSTALL, repository / INSTALL.name)
        # apt and web servers read the files as unprivileged users.
        for path in (repository, *repository.rglob("*")):
            path.chmod(0o755 if path.is_dir() or path.name == INSTALL.name else 0o644)
        if output.exists():
            output.rename(pathlib.Path(scratch, "old"))
        repository.rename(output)
    return descriptions


def parse_build(text: str) -> tuple[str, pathlib.Path]:
    """Splits SUITE=FOLDER."""
    suite, _, folder = text.partition("=")
    if not re.fullmatch(r"[a-z][\w.-]*", suite) or not folder:
        raise argparse.ArgumentTypeError(f"'{text}' is not SUITE=FOLDER")
    return suite, pathlib.Path(folder)


def parse_url(text: str) -> str:
    """Accepts what apt can read from one line of a .sources file."""
    if text and not re.fullmatch(r"(https?://|copy:/|file:/)\S+", text):
        raise argparse.ArgumentTypeError(f"'{text}' is not an address such as https://example.org/systole or {DEFAULT_URL}")
    return text


def main() -> None:
    """Prints what the repository has, and which key has signed it."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--output", type=pathlib.Path, required=True)
    parser.add_argument("--url", type=parse_url, help=f"where the nodes find the repository; default: {DEFAULT_URL}")
    parser.add_argument("--key", help=f"a secret key of gpg; default: a key that is generated in {signing.default_home()}")
    parser.add_argument("builds", type=parse_build, nargs="+", metavar="SUITE=FOLDER")
    arguments = parser.parse_args()
    output = arguments.output.resolve()
    kept, public_key = output.with_name(f"{output.name}.json"), output / "systole.asc"
    settings = json.loads(kept.read_bytes()) if kept.exists() else {}
    settings |= {name: value for name in ("url", "key") if (value := getattr(arguments, name)) is not None}
    url, earlier_key = settings.get("url") or DEFAULT_URL, public_key.read_bytes() if public_key.exists() else None
    with signing.named_key(settings["key"]) if settings.get("key") else signing.generated_key(signing.default_home()) as key:
        print(*publish(output, arguments.builds, key, url), sep="\n")
    kept.write_text(json.dumps(settings), encoding="utf-8")
    print(f"The .sources files name {url}.")
    print(f"Signed with the key {key.fingerprint}" + (f" in {key.home}. Keep a backup of that folder." if key.home else "."))
    if earlier_key not in (None, public_key.read_bytes()):
        print("The key has changed. Nodes refuse this repository until they get its new .sources file.", file=sys.stderr)


if __name__ == "__main__":
    try:
        main()
    except (RepositoryError, signing.SigningError, subprocess.CalledProcessError, OSError) as error:
        sys.exit(f"publish.py: {error}")
