"""Use the files of HDFS as its superuser, through the REST API ("WebHDFS REST API" in Hadoop's manual)."""

import json
import threading
import time
from collections.abc import Iterator
from http import HTTPStatus
from http.client import HTTPConnection, HTTPException, HTTPResponse
from typing import IO, Any
from urllib.parse import quote, urlencode, urlsplit

from cluster_node.base.errors import RefusedError
from cluster_node.hadoop.connections import as_user, connect, kerberos, login
from cluster_node.hadoop.pages import PAGE_PORTS, Page, Settings, active_address

REPLY_SECONDS, FAILOVER_SECONDS, CHUNK_SIZE = 300, 120, 1 << 20
TOKEN_SECONDS = 3600
PASSING = ("StandbyException", "RetriableException")


class HdfsError(RefusedError):
    """HDFS has refused a request. `kind` is the name of its exception."""

    def __init__(self, what: str, reply: HTTPResponse) -> None:
        try:
            error = json.load(reply)["RemoteException"]
        except (ValueError, KeyError):
            error = {}
        self.kind: str = error.get("exception", "")
        reason = (error.get("message") or f"{reply.status} {reply.reason}").partition("\n")[0]
        super().__init__(f"HDFS refuses {what}: {reason}")


class Client:
    """A client that follows the active NameNode. Each thread has its own connection."""

    def __init__(self, settings: Settings) -> None:
        self.settings, self.local = settings, threading.local()
        self.token: tuple[float, str] = (0.0, "")  # with the time until which it is used

    def delegation(self) -> dict[str, str]:
        """Return the parameter with a token for DataNodes. Without it, the NameNode would store one per file."""
        if kerberos() and time.monotonic() > self.token[0]:
            self.token = (
                time.monotonic() + TOKEN_SECONDS,
                self.call("GET", "GETDELEGATIONTOKEN", "")["Token"]["urlString"],
            )
        return {"delegation": self.token[1]} if kerberos() else {}

    def connection(self) -> HTTPConnection:
        """Return this thread's connection to the active NameNode. Raises OSError if there is none."""
        if not getattr(self.local, "connection", None):
            if not (address := active_address(self.settings, "namenode")):
                raise ConnectionError("no NameNode is active")
            self.local.connection = connect(address, PAGE_PORTS["namenode"], REPLY_SECONDS)
        connection: HTTPConnection = self.local.connection
        return connection

    def call(self, method: str, operation: str, path: str, **options: object) -> Page:
        """Return the NameNode's answer. Waits for a failover. Raises RefusedError."""
        query = urlencode({"op": operation, **as_user("hdfs"), **options}, quote_via=quote)
        deadline, pause = time.monotonic() + FAILOVER_SECONDS, 0.0
        while True:
            try:
                headers = {} if "delegation" in options else login(self.connection().host)
                self.connection().request(method, f"/webhdfs/v1{quote(path or '/')}?{query}", headers=headers)
                reply = self.connection().getresponse()
                if reply.status >= HTTPStatus.BAD_REQUEST:
                    raise HdfsError(f"{operation} of {path or '/'}", reply)
                return dict(json.loads(reply.read() or "{}"))
            except (OSError, HTTPException, HdfsError) as error:
                if isinstance(error, HdfsError) and error.kind not in PASSING:
                    raise
                if time.monotonic() > deadline:
                    raise RefusedError(f"HDFS does not answer: {error}; see: cluster status") from None
            self.disconnect()
            time.sleep(pause)  # none at first, because the server closes idle connections
            pause = 1.0

    def disconnect(self) -> None:
        """Close this thread's connection."""
        if connection := getattr(self.local, "connection", None):
            connection.close()
        self.local.connection = None

    def get(self, operation: str, path: str, **options: object) -> Page:
        """Return the answer to a question; empty if the path does not exist."""
        try:
            return self.call("GET", operation, path, **options)
        except HdfsError as error:
            if error.kind != "FileNotFoundException":
                raise
        return {}

    def status(self, path: str) -> Page:
        """Return what HDFS knows of a path; empty if it does not exist."""
        return dict(self.get("GETFILESTATUS", path).get("FileStatus", {}))

    def children(self, path: str) -> Iterator[Page]:
        """Yield the status of each entry of a directory."""
        after: dict[str, str] = {}
        while page := self.get("LISTSTATUS_BATCH", path, **after).get("DirectoryListing"):
            rows = page["partialListing"]["FileStatuses"]["FileStatus"]
            yield from rows
            if not (rows and page["remainingEntries"]):
                return
            after = {"startAfter": rows[-1]["pathSuffix"]}

    def transfer(
        self, method: str, operation: str, path: str, body: Any = None, **options: object
    ) -> HTTPResponse:
        """Read or write a file at the DataNode that the NameNode chooses. Others are tried if it is down."""
        down: list[str] = []
        while True:
            avoided = {"excludedatanodes": ",".join(down)} if down else {}
            parameters = {"noredirect": "true", **avoided, **self.delegation(), **options}
            url = urlsplit(self.call(method, operation, path, **parameters)["Location"])
            addresses = {name: address for address, name in kerberos().get("hosts", {}).items()}
            address = (addresses | self.settings["nodes"]["datanode"]).get(url.hostname, url.hostname)
            connection = connect(address, url.port or PAGE_PORTS["datanode"], 10)
            try:
                connection.connect()
            except OSError as error:
                if address in down:
                    raise RefusedError(f"no DataNode serves {path}: {url.hostname}: {error}") from None
                down.append(address)
                continue
            connection.sock.settimeout(REPLY_SECONDS)
            try:
                connection.request(method, f"/webhdfs/v1{quote(path)}?{url.query}", body, {"Connection": "close"})
                reply = connection.getresponse()
            except HTTPException as error:
                raise RefusedError(f"the DataNode of {url.hostname} has not served {path}: {error!r}") from None
            if reply.status >= HTTPStatus.BAD_REQUEST:
                raise HdfsError(f"{operation} of {path}", reply)
            return reply

    def open(self, path: str) -> tuple[int, IO[bytes]]:
        """Return the length of a file, with the synced bytes of an open block, and its content."""
        reply = self.transfer("GET", "OPEN", path)
        return int(reply.headers["Content-Length"]), reply

    def create(self, path: str, size: int, content: IO[bytes], **options: object) -> None:
        """Create or replace a file with the next `size` bytes of `content`."""

        def chunks(left: int) -> Iterator[bytes]:
            while left and (chunk := content.read(min(left, CHUNK_SIZE))):
                left -= len(chunk)
                yield chunk
            if left:
                raise RefusedError(f"the content of {path} ends {left} bytes too early")

        self.transfer("PUT", "CREATE", path, chunks(size), overwrite="true", **options).close()
