"""The clients that keep a connection open. They set no timeout and no keepalive, so only the server can end their wait."""

import asyncio
import concurrent.futures
import contextlib
import dataclasses
import re
import resource
import select
import socket
import struct
import threading
import time
from collections.abc import Awaitable, Callable, Iterator

from tests.faults.client import INTERVAL_SECONDS
from tests.faults.site import ServerSite
from tests.harness import lab as labs

SENDING, WAITING, IDLE = "sending", "waiting", "idle"
# Systole promises nothing for a connection that is younger than a second.
AGE_SECONDS = 2
REQUEST = b"GET / HTTP/1.1\r\nHost: web\r\n"

Conversation = Callable[[asyncio.StreamReader, asyncio.StreamWriter], Awaitable[None]]


@dataclasses.dataclass
class Log:
    """What the clients have seen, with times of the monotonic clock. Their threads add to it."""

    # When each client's first connection broke, or None while it is open. For the idle ones, it is the last of them.
    broken: dict[str, float | None] = dataclasses.field(default_factory=dict)
    idle_broken: int = 0
    answers: list[tuple[float, str]] = dataclasses.field(default_factory=list)  # to the sending client, with the node


async def keep_connected(site: ServerSite, log: Log, name: str, converse: Conversation) -> None:
    """Connects again whenever the connection breaks."""
    while True:
        with contextlib.suppress(OSError, asyncio.IncompleteReadError):
            reader, writer = await asyncio.open_connection(site.address, 80)
            log.broken.setdefault(name, None)
            try:
                await converse(reader, writer)
            finally:
                log.broken[name] = log.broken[name] or time.monotonic()
                writer.transport.abort()
        await asyncio.sleep(INTERVAL_SECONDS)


async def send_and_wait(site: ServerSite, log: Log, done: threading.Event) -> None:
    """Runs the sending and the waiting client."""
    async def send(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        while True:
            writer.write(REQUEST + b"\r\n")
            head = await reader.readuntil(b"\r\n\r\n")
            page = await reader.readexactly(int(re.findall(rb"Content-Length: (\d+)", head)[0]))
            log.answers.append((time.monotonic(), page.decode()))
            await asyncio.sleep(INTERVAL_SECONDS)

    async def wait(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        # nginx does not answer a request without its last line. For TCP, that is the same as a long query.
        writer.write(REQUEST)
        await reader.read()

    site.enter_hub_network()
    async with asyncio.TaskGroup() as group:
        clients = [group.create_task(keep_connected(site, log, *each)) for each in ((SENDING, send), (WAITING, wait))]
        await asyncio.to_thread(done.wait)
        for each in clients:
            each.cancel()


def stay_idle(site: ServerSite, log: Log, done: threading.Event, count: int) -> None:
    """Opens so many connections, and notes when the last one breaks. A task of asyncio for each would delay that note."""
    _, most = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    site.enter_hub_network()
    with contextlib.ExitStack() as stack:
        events = stack.enter_context(select.epoll())
        for _ in range(count):
            connection = stack.enter_context(socket.create_connection((site.address, 80), 10))
            # An orderly close would keep the port from the next day.
            connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            events.register(connection, select.EPOLLRDHUP | select.EPOLLONESHOT)
        log.broken[IDLE] = None
        while log.idle_broken < count and not done.is_set():
            log.idle_broken += len(events.poll(INTERVAL_SECONDS))
        if log.idle_broken == count:
            log.broken[IDLE] = time.monotonic()
        done.wait()


@contextlib.contextmanager
def holding(site: ServerSite, idle: int) -> Iterator[Log]:
    """Yields when the two clients and so many idle ones have been connected for a while. The end breaks all connections."""
    log, done = Log(), threading.Event()
    with concurrent.futures.ThreadPoolExecutor(2) as threads:
        clients = [threads.submit(asyncio.run, send_and_wait(site, log, done))]
        if idle:
            clients.append(threads.submit(stay_idle, site, log, done, idle))
        try:
            labs.wait_until(lambda: len(log.broken) == 2 + bool(idle) or any(each.done() for each in clients), 120,
                            "the clients are connected")
            time.sleep(AGE_SECONDS)
            if any(log.broken.values()) or log.idle_broken or any(each.done() for each in clients):
                raise labs.LabError("a connection broke before the fault")
            yield log
        finally:
            done.set()
            for each in clients:
                each.result()
