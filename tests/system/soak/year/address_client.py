"""A client of an address without a program. The kernel's refusal of a connection is the answer.

usage: address_client.py HOST write NOTES PAUSE    appends 0 and the time of each answer to the file NOTES
       address_client.py HOST read                 prints 0, because nothing can be lost
"""

import errno
import socket
import sys
import time

CLOSED_PORT = 9


def write(host, path, pause):
    """Runs until it is killed."""
    with open(path, "a", buffering=1, encoding="ascii") as notes:
        while True:
            with socket.socket() as link:
                link.settimeout(0.9)
                if link.connect_ex((host, CLOSED_PORT)) == errno.ECONNREFUSED:
                    print(0, time.monotonic(), file=notes)
            time.sleep(pause)


if __name__ == "__main__":
    if sys.argv[2] == "write":
        write(sys.argv[1], sys.argv[3], float(sys.argv[4]))
    else:
        print(0)
