"""A client with libpq's default settings that waits for a reply from PostgreSQL.

As a program, it takes the host and a file. It creates the file when it is connected, and writes the time of the monotonic
clock into it when its connection has ended.
"""

import contextlib
import pathlib
import subprocess
import sys
import time
from collections.abc import Iterator


class WaitingClient:
    """The notes of one run of the program."""

    def __init__(self, folder: pathlib.Path) -> None:
        self.notes = folder / f"waiting-{time.monotonic_ns()}"

    @contextlib.contextmanager
    def running(self, netns: str, host: str) -> Iterator["WaitingClient"]:
        """Runs the program in a network namespace, with Debian's Python, which has the module for PostgreSQL."""
        with subprocess.Popen(["ip", "netns", "exec", netns, "/usr/bin/python3", __file__, host, self.notes]) as process:
            try:
                yield self
            finally:
                process.kill()

    def is_waiting(self) -> bool:
        """Whether it has a connection."""
        return self.notes.exists() and self.ended() is None

    def ended(self) -> float | None:
        """When it learned of the end of its connection."""
        text = self.notes.read_text()
        return float(text) if text else None


def wait(host: str, notes: pathlib.Path) -> None:
    """The query outlasts every day."""
    import psycopg2  # pylint: disable=import-outside-toplevel  # The benchmark's own Python may lack it.
    cursor = psycopg2.connect(host=host, dbname="shop", user="shop").cursor()
    notes.touch()
    with contextlib.suppress(psycopg2.Error):
        cursor.execute("SELECT pg_sleep(86400)")
    notes.write_text(str(time.monotonic()))


if __name__ == "__main__":
    wait(sys.argv[1], pathlib.Path(sys.argv[2]))
