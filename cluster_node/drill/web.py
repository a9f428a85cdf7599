"""Drill clients for frontends. Each opens a new connection every 50 ms, even while earlier requests wait."""

import asyncio
import http.client
import io
import ssl
import threading
from collections.abc import Awaitable, Callable, Mapping, Sequence
from types import TracebackType
from typing import Any

from cluster_node.drill.verdict import OK, REFUSED

EVERY = 0.05  # seconds between the starts of two requests, so an outage is measured to 50 ms
PATIENCE = 2.0  # seconds after which a request has failed
# Seconds for which a silent TCP connection must stay open. A balancer without a backend server closes it sooner.
QUIET = 0.1
Report = Callable[[str, str, int, str], None]  # takes the client's name, the kind of result, a number and a reason
Client = Mapping[str, Any]
Answer = tuple[int, str]  # the HTTP status and the name of the server; 0 and "" if they are unknown
Ask = Callable[[Client, "ssl.SSLContext | None"], Awaitable[Answer]]


class WebClients:
    """Clients that run in a thread until the end of the block.

    Each client is described by the keys `name`, `scheme` (http, https, tcp or tls), `address`, `port`, `host`
    (the host name to request) and `root_certificate` (an additional certificate to trust). Optional keys:
        every: The seconds between two requests.
        patience: The seconds after which a request has failed.
        waits: Whether the client waits for each result before its next request, and before it ends.

    A success is reported with the status as its number, and the name of the server as its reason. `ask` replaces
    the function that sends a request.
    """

    def __init__(self, clients: Sequence[Client], report: Report, ask: "Ask | None" = None) -> None:
        self.clients, self.report, self.ask, self.ready = clients, report, ask or request, threading.Event()
        self.thread = threading.Thread(target=lambda: asyncio.run(self._run()), daemon=True)

    def __enter__(self) -> "WebClients":
        self.thread.start()
        self.ready.wait()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.loop.call_soon_threadsafe(self.over.set)
        self.thread.join(PATIENCE + max((client.get("patience", 0) for client in self.clients), default=0))

    async def _run(self) -> None:
        self.loop, self.over = asyncio.get_running_loop(), asyncio.Event()
        tasks = [self.loop.create_task(self._repeat(client)) for client in self.clients]
        self.ready.set()
        await self.over.wait()
        await asyncio.gather(*tasks)

    async def _repeat(self, client: Client) -> None:
        trust, waiting = context(client), set()
        while not self.over.is_set():
            task = asyncio.create_task(self._try(client, trust))
            waiting.add(task)  # keeps the task alive; the event loop has only a weak reference
            task.add_done_callback(waiting.discard)
            if client.get("waits"):
                await task
            await asyncio.sleep(client.get("every", EVERY))

    async def _try(self, client: Client, trust: "ssl.SSLContext | None") -> None:
        patience = client.get("patience", PATIENCE)
        try:
            self.report(client["name"], OK, *await asyncio.wait_for(self.ask(client, trust), patience))
        except asyncio.TimeoutError:  # noqa: UP041  # not the built-in TimeoutError in Python 3.10
            self.report(client["name"], REFUSED, 0, f"no answer within {patience:g} s")
        except (OSError, ValueError, EOFError, http.client.HTTPException) as error:
            self.report(client["name"], REFUSED, 0, " ".join(str(error).split())[:160] or type(error).__name__)


def context(client: Client) -> "ssl.SSLContext | None":
    """Return the TLS settings of a client: it trusts the authorities of the system, and the given one."""
    if client["scheme"] not in ("https", "tls"):
        return None
    trust = ssl.create_default_context()
    if client["root_certificate"]:
        trust.load_verify_locations(cadata=client["root_certificate"])
    return trust


async def request(client: Client, trust: "ssl.SSLContext | None") -> Answer:
    """Send a request, and read the whole answer. Raises OSError, EOFError, ValueError or HTTPException."""
    name = client["host"] if trust else None
    reader, writer = await asyncio.open_connection(
        client["address"], client["port"], ssl=trust, server_hostname=name
    )
    try:
        if client["scheme"] in ("tcp", "tls"):
            await stay_connected(reader)
            return 0, ""
        writer.write(f"GET / HTTP/1.1\r\nHost: {client['host']}\r\nConnection: close\r\n\r\n".encode())
        status = (await reader.readline()).split()
        if len(status) < 2 or not status[1].isdigit():
            raise EOFError("the connection was closed without an answer")
        if int(status[1]) >= 500:  # a lower status means that the application answered
            raise ValueError(f"status {int(status[1])}")
        rest = io.BytesIO(await reader.read())
    finally:
        writer.close()
    headers = http.client.parse_headers(rest)
    if len(rest.read()) < int(headers.get("Content-Length", 0)):
        raise EOFError("the answer is incomplete")
    return int(status[1]), headers.get("X-Served-By", "")


async def stay_connected(reader: asyncio.StreamReader) -> None:
    """Check that the other side sends data, or leaves the connection open."""
    try:
        if not await asyncio.wait_for(reader.read(1), QUIET):
            raise EOFError("the connection was closed")
    except asyncio.TimeoutError:  # noqa: UP041  # not the built-in TimeoutError in Python 3.10
        return
