"""A client of the mailbox of doc/admin/recipes/mail.md.

usage: mail_client.py HOST write NOTES PAUSE    stores numbers as mails, and appends each with its time to the file NOTES
       mail_client.py HOST read                 prints the numbers
"""

import contextlib
import imaplib
import itertools
import random
import re
import socket
import sys
import time
from typing import Any

# Reading every body takes too long on user-mode Linux. Older mails are looked up in the mailbox's index.
WHOLE_MAILS = 500


def connect(host: str) -> Any:
    """A dead server is noticed within about two seconds, but a slow one may take its time."""
    class Connection(imaplib.IMAP4):
        """It has these timeouts from its first byte on."""

        def _create_socket(self, timeout: float | None) -> socket.socket:
            link = socket.create_connection((host, self.port), 2)
            link.settimeout(timeout)
            link.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
            user_timeout = socket.TCP_USER_TIMEOUT  # type: ignore[attr-defined]  # The stubs of mypy 1.0 lack it.
            for option, value in ((socket.TCP_KEEPIDLE, 1), (socket.TCP_KEEPINTVL, 1), (user_timeout, 2000)):
                link.setsockopt(socket.IPPROTO_TCP, option, value)
            return link

    connection = Connection(host)
    connection.login("office", "secret")
    return connection


def write(host: str, path: str, pause: str) -> None:
    """Runs until it is killed."""
    numbers = itertools.count(random.getrandbits(62))
    with open(path, "a", buffering=1, encoding="ascii") as notes:
        while True:
            with contextlib.suppress(OSError, imaplib.IMAP4.error), connect(host) as connection:
                for number in numbers:
                    if connection.append("INBOX", None, None, f"Subject: {number}\r\n\r\nBody: {number}\r\n".encode())[0] != "OK":
                        break
                    print(number, time.monotonic(), file=notes)
                    time.sleep(float(pause))
            time.sleep(float(pause))


def read(host: str) -> None:
    """One number on each line."""
    connection = connect(host)
    older = max(int(connection.select(readonly=True)[1][0]) - WHOLE_MAILS, 0)
    if older:
        print(*re.findall(r'NIL "(\d+)"', str(connection.fetch(f"1:{older}", "ENVELOPE"))), sep="\n")
    print(*re.findall(r"Body: (\d+)", str(connection.fetch(f"{older + 1}:*", "BODY.PEEK[TEXT]"))), sep="\n")


if __name__ == "__main__":
    ACTIONS: dict[str, Any] = {"write": write, "read": read}
    ACTIONS[sys.argv[2]](sys.argv[1], *sys.argv[3:])
