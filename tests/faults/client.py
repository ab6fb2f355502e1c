"""The client, which requests the page ten times a second from the hub."""

import asyncio
import concurrent.futures
import contextlib
import dataclasses
import re
import threading
import time
from collections.abc import Iterator

from tests.faults.site import ServerSite

INTERVAL_SECONDS = 0.1
# Less than the second after which TCP repeats a lost SYN, so that a request during an outage fails.
TIMEOUT_SECONDS = 0.9


@dataclasses.dataclass(frozen=True)
class Sample:
    """One request, with times of the monotonic clock."""

    sent: float
    ended: float
    served_by: str | None  # None if the request failed
    holders: tuple[str, ...]  # the nodes that had the address when it was sent
    process: str = ""  # the id of the process that answered, if the page has it


async def fetch_page(address: str) -> str:
    """Returns the page, which is the name of its node and perhaps a process id. It is empty after an error of HTTP."""
    reader, writer = await asyncio.open_connection(address, 80)
    with contextlib.closing(writer):
        writer.write(b"GET / HTTP/1.0\r\n\r\n")
        head, _, body = (await reader.read()).decode().partition("\r\n\r\n")
    return " ".join([body, *re.findall(r"\nProcess: (\d+)", head)]) if head.startswith("HTTP/1.1 200 ") else ""


@contextlib.contextmanager
def requesting(site: ServerSite) -> Iterator[list[Sample]]:
    """Yields a list that grows as the requests end. A request does not wait for the previous one."""
    samples: list[Sample] = []
    done = threading.Event()

    async def request() -> None:
        sent, holders = time.monotonic(), site.holders()
        try:
            async with asyncio.timeout(TIMEOUT_SECONDS):
                page = await fetch_page(site.address)
        except OSError:  # This includes the timeout.
            page = ""
        node, _, process = page.partition(" ")
        samples.append(Sample(sent, time.monotonic(), node or None, holders, process))

    async def keep_requesting() -> None:
        site.enter_hub_network()
        began = time.monotonic()
        async with asyncio.TaskGroup() as requests:
            while not done.is_set():
                requests.create_task(request())
                await asyncio.sleep(INTERVAL_SECONDS - (time.monotonic() - began) % INTERVAL_SECONDS)

    with concurrent.futures.ThreadPoolExecutor(1) as thread:
        client = thread.submit(asyncio.run, keep_requesting())
        try:
            yield samples
        finally:
            done.set()
            client.result()
