"""Clients that send requests to frontends during a drill (a fault test).

Each client opens a new connection every 50 ms, even if earlier requests are pending.
"""

import asyncio
import http.client
import io
import ssl
import threading
from collections.abc import Awaitable, Callable, Mapping, Sequence
from types import TracebackType
from typing import Any

from cluster_node.drill.entries import error_text
from cluster_node.drill.verdict import OK, REFUSED, Report

REQUEST_INTERVAL = 0.05  # time between the starts of two requests; outages are measured to this precision
TIMEOUT = 2.0  # a request counts as failed after this time
# If no data arrives on a TCP connection, the connection still counts as a success if it stays open this long. A
# load balancer that has no backend server closes the connection sooner.
MIN_OPEN_SECONDS = 0.1
Client = Mapping[str, Any]
Response = tuple[int, str]  # the HTTP status and the name of the server; 0 and "" if they are unknown
Sender = Callable[[Client, "ssl.SSLContext | None"], Awaitable[Response]]


class WebClients:
    """Clients that run in a thread until the `with` block ends.

    Each client is described by the keys `name`, `scheme` (http, https, tcp or tls), `address`, `port`, `host`
    (the host name to request) and `root_certificate` (an additional certificate to trust). Optional keys:
        every: The seconds between two requests.
        failing_from: The lowest HTTP status that counts as a failure.
        patience: The seconds after which a request counts as failed.
        waits: Whether the client waits for each result before it sends the next request or stops.

    After a successful request, `report` receives the HTTP status as its number argument, and the server's name as
    its reason argument. If `send` is given, it replaces the default function for sending a request.
    """

    def __init__(self, clients: Sequence[Client], report: Report, send: "Sender | None" = None) -> None:
        self.clients, self.report, self.ask, self.ready = clients, report, send or send_request, threading.Event()
        self.thread = threading.Thread(target=lambda: asyncio.run(self._run()), daemon=True)

    def __enter__(self) -> "WebClients":
        self.thread.start()
        self.ready.wait()
        return self

    def __exit__(
        self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None
    ) -> None:
        self.loop.call_soon_threadsafe(self.over.set)
        self.thread.join(TIMEOUT + max((client.get("patience", 0) for client in self.clients), default=0))

    async def _run(self) -> None:
        self.loop, self.over = asyncio.get_running_loop(), asyncio.Event()
        tasks = [self.loop.create_task(self._repeat(client)) for client in self.clients]
        self.ready.set()
        await self.over.wait()
        await asyncio.gather(*tasks)

    async def _repeat(self, client: Client) -> None:
        tls, pending = tls_context(client), set()
        while not self.over.is_set():
            task = asyncio.create_task(self._send_and_report(client, tls))
            pending.add(task)  # keeps the task alive; the event loop has only a weak reference
            task.add_done_callback(pending.discard)
            if client.get("waits"):
                await task
            await asyncio.sleep(client.get("every", REQUEST_INTERVAL))

    async def _send_and_report(self, client: Client, tls: "ssl.SSLContext | None") -> None:
        timeout = client.get("patience", TIMEOUT)
        try:
            self.report(client["name"], OK, *await asyncio.wait_for(self.ask(client, tls), timeout))
        except asyncio.TimeoutError:  # noqa: UP041  # not the built-in TimeoutError in Python 3.10
            self.report(client["name"], REFUSED, 0, f"no answer within {timeout:g} s")
        except (OSError, ValueError, EOFError, http.client.HTTPException) as error:
            self.report(client["name"], REFUSED, 0, error_text(error))


Clients = WebClients  # the name under which clients.py finds them


def tls_context(client: Client) -> "ssl.SSLContext | None":
    """Return a TLS context that trusts the system's CAs and the client's root certificate, or None without TLS."""
    if client["scheme"] not in ("https", "tls"):
        return None
    tls = ssl.create_default_context()
    if client.get("root_certificate"):
        tls.load_verify_locations(cadata=client["root_certificate"])
    return tls


async def send_request(client: Client, tls: "ssl.SSLContext | None") -> Response:
    """Send a request, and read the whole response. Raises OSError, EOFError, ValueError or HTTPException."""
    server_name = client["host"] if tls else None
    reader, writer = await asyncio.open_connection(
        client["address"], client["port"], ssl=tls, server_hostname=server_name
    )
    try:
        if client["scheme"] in ("tcp", "tls"):
            await check_stays_open(reader)
            return 0, ""
        host = f"[{client['host']}]" if ":" in client["host"] else client["host"]  # an IPv6 address
        writer.write(f"GET / HTTP/1.1\r\nHost: {host}\r\nConnection: close\r\n\r\n".encode())
        status = (await reader.readline()).split()
        if len(status) < 2 or not status[1].isdigit():
            raise EOFError("the connection was closed without an answer")
        if int(status[1]) >= client.get("failing_from", 500):  # with a lower status, the application responded
            raise ValueError(f"status {int(status[1])}")
        remainder = io.BytesIO(await reader.read())
    finally:
        writer.close()
    headers = http.client.parse_headers(remainder)
    if len(remainder.read()) < int(headers.get("Content-Length", 0)):
        raise EOFError("the answer is incomplete")
    return int(status[1]), headers.get("X-Served-By", "")


async def check_stays_open(reader: asyncio.StreamReader) -> None:
    """Raise EOFError if the peer closes the connection at once, without sending data."""
    try:
        if not await asyncio.wait_for(reader.read(1), MIN_OPEN_SECONDS):
            raise EOFError("the connection was closed")
    except asyncio.TimeoutError:  # noqa: UP041  # not the built-in TimeoutError in Python 3.10
        return
