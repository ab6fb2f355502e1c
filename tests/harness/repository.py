"""The apt repository of `./dev package`, for tests that install as the manual says."""

import os
import pathlib
import subprocess
import sys

from tests.harness import lab as labs
from tests.harness import root as roots

PUBLISH = labs.SOURCE / "packaging/repository/publish.py"
# Where the manual puts the repository on a node.
FOLDER = "/srv/systole"


def publish(output: pathlib.Path, home: pathlib.Path, *arguments: str, check: bool = True) -> subprocess.CompletedProcess[str]:
    """Runs publish.py for a user whose home is `home`, so that the keys of the real user stay untouched."""
    inherited = {name: value for name, value in os.environ.items() if name not in ("XDG_DATA_HOME", "GNUPGHOME")}
    return roots.run(sys.executable, "-B", PUBLISH, "--output", output, *arguments, check=check,
                     env={**inherited, "HOME": str(home)})
