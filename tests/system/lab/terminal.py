"""For a machine of the lab: runs a line of the shell on a terminal, answers each question with yes, and prints the screen."""

import os
import pty
import sys


def main() -> int:
    """Returns the exit status of the line."""
    screen = bytearray()

    def read_and_answer(terminal: int) -> bytes:
        text = os.read(terminal, 65536)
        screen.extend(text)
        if text and screen.endswith(b"[y/N] "):
            os.write(terminal, b"y\n")
        return text

    os.environ.update(TERM="dumb", PAGER="cat")
    return os.waitstatus_to_exitcode(pty.spawn(["bash", "-c", sys.argv[1]], read_and_answer))


if __name__ == "__main__":
    sys.exit(main())
