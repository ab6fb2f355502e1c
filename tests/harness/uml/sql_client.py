"""A client of the database shop in PostgreSQL, which reconnects to whichever host accepts writes.

usage: sql_client.py HOST[,HOST] write NOTES PAUSE    commits numbers, and appends each with its time to the file NOTES
       sql_client.py HOST[,HOST] read                 prints the numbers
"""

import contextlib
import itertools
import random
import sys
import time
from typing import Any

import psycopg2


def connect(hosts: str) -> Any:
    """A dead server is noticed within about two seconds."""
    connection = psycopg2.connect(host=hosts, dbname="shop", user="shop", password="secret", target_session_attrs="read-write",
                                  sslmode="disable", connect_timeout=2, tcp_user_timeout=2000, keepalives_idle=1,
                                  keepalives_interval=1)
    connection.autocommit = True
    return connection


def write(hosts: str, path: str, pause: float) -> None:
    """Runs until it is killed."""
    # Clients that start at the same time must not use the same numbers.
    numbers = itertools.count(random.getrandbits(62))
    with open(path, "a", buffering=1, encoding="ascii") as notes:
        while True:
            with contextlib.suppress(psycopg2.Error), contextlib.closing(connect(hosts)) as connection:
                cursor = connection.cursor()
                cursor.execute("CREATE TABLE IF NOT EXISTS numbers (number bigint)")
                cursor.execute("SELECT extract(epoch FROM pg_postmaster_start_time())")
                print(f"server={cursor.fetchone()[0]}", file=notes)
                for number in numbers:
                    cursor.execute("INSERT INTO numbers VALUES (%s)", (number,))
                    print(number, time.monotonic(), file=notes)
                    time.sleep(pause)
            time.sleep(max(pause, 0.1))


def read(hosts: str) -> None:
    """One number on each line."""
    cursor = connect(hosts).cursor()
    cursor.execute("SELECT number FROM numbers")
    print(*(number for number, in cursor), sep="\n")


if __name__ == "__main__":
    if sys.argv[2] == "write":
        write(sys.argv[1], sys.argv[3], float(sys.argv[4]))
    else:
        read(sys.argv[1])
