"""A strict test server that imitates the log API of Elasticsearch or Loki.

The tests cannot use the real servers, because Debian has no package of either.

Usage: log_endpoints.py KIND ADDRESS PORT FOLDER AUTHORIZATION [CERTIFICATE KEY]

- KIND is `elasticsearch` or `loki`.
- FOLDER receives the accepted records in KIND.json, one per line, and duplicates in KIND.again.
- AUTHORIZATION is a file with the required value of the Authorization header. If the file is empty, no
  authorization is required.

See "Bulk API" (Elasticsearch), and "Loki HTTP API" and "Request validation and rate limits" (Loki).
"""

import json
import re
import ssl
import sys
import threading
from datetime import datetime
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

# Loki rejects a line that is more than this many nanoseconds older than the newest line of its stream
MAX_AGE_NS = 3600 * 10**9
INDEX = re.compile(r"[a-z0-9][a-z0-9_.-]*")
LABEL = re.compile(r"[a-zA-Z_][a-zA-Z0-9_]*")
Response = tuple[int, str]


class MalformedError(Exception):
    """An invalid request."""


class Store:
    """The accepted records, without duplicates. At startup, the records from earlier runs are loaded."""

    def __init__(self, folder: Path, kind: str) -> None:
        self.path, self.duplicates_path, self.lock = (
            folder / f"{kind}.json",
            folder / f"{kind}.again",
            threading.Lock(),
        )
        self.rows = [json.loads(line) for line in self.path.read_text().splitlines()] if self.path.exists() else []
        self.keys = {row["key"] for row in self.rows}

    def add(self, key: str, row: dict[str, Any]) -> bool:
        """Store a record, and return whether it is new."""
        is_new = key not in self.keys
        self.keys.add(key)
        with (self.path if is_new else self.duplicates_path).open("a", encoding="utf-8") as file:
            file.write(json.dumps({"key": key, **row}) + "\n")
        return is_new


class Elasticsearch:
    """The bulk API of Elasticsearch."""

    path, kind = "/_bulk", "application/x-ndjson"

    def __init__(self, store: Store) -> None:
        self.store = store

    def ingest(self, body: str, _: dict[str, str]) -> Response:
        """Store the records by index and id."""
        if not body.endswith("\n"):
            raise MalformedError("The bulk request must be terminated by a newline [\\n]")
        rows = [json.loads(line) for line in body.splitlines()]
        items = [self.ingest_record(action, source) for action, source in zip(rows[::2], rows[1::2], strict=True)]
        errors = any("error" in item["create"] for item in items)
        return 200, json.dumps({"took": 1, "errors": errors, "items": items})

    def ingest_record(self, action: dict[str, Any], source: dict[str, Any]) -> dict[str, Any]:
        """Store a record, and return its result."""
        if list(action) != ["create"] or set(action["create"]) != {"_index", "_id"}:
            raise MalformedError(f"Malformed action/metadata line {action}")
        index, doc_id = action["create"]["_index"], action["create"]["_id"]
        if not INDEX.fullmatch(index) or not 0 < len(doc_id) <= 512:
            raise MalformedError(f"invalid_index_name_exception: {index}, {doc_id}")
        row = {"_index": index, "_id": doc_id}
        if "unparsable" in source["message"]:
            reason = {"type": "document_parsing_exception", "reason": "failed to parse"}
            return {"create": {**row, "status": 400, "error": reason}}
        datetime.fromisoformat(source["@timestamp"])
        if self.store.add(f"{index}/{doc_id}", source):
            return {"create": {**row, "status": 201, "result": "created"}}
        reason = {"type": "version_conflict_engine_exception", "reason": "document already exists"}
        return {"create": {**row, "status": 409, "error": reason}}


class Loki:
    """The push API of Loki. A line is rejected if it is over an hour older than its stream's newest line."""

    path, kind = "/loki/api/v1/push", "application/json"

    def __init__(self, store: Store) -> None:
        self.store, self.newest = store, dict[str, int]()

    def ingest(self, body: str, headers: dict[str, str]) -> Response:
        """Store the lines by labels, time and text."""
        if not headers.get("x-scope-orgid"):
            return 401, "no org id"
        ignored, total = 0, 0
        for stream in json.loads(body)["streams"]:
            labels, values = stream["stream"], stream["values"]
            if not labels or not all(LABEL.fullmatch(name) and isinstance(labels[name], str) for name in labels):
                raise MalformedError(f"error parsing labels {labels}")
            total += len(values)
            ignored += sum(
                not self.ingest_line(json.dumps(labels, sort_keys=True), labels, *entry) for entry in values
            )
        if ignored:
            reason = (
                "entry with timestamp X ignored, reason: 'entry too far behind, oldest acceptable timestamp is: Y'"
            )
            return 400, f"{reason},\nuser 'fake', total ignored: {ignored} out of {total} for stream: Z"
        return 204, ""

    def ingest_line(self, key: str, labels: dict[str, str], timestamp: str, line: str) -> bool:
        """Store a line, and return whether it was accepted."""
        if not re.fullmatch(r"\d{19}", timestamp):
            raise MalformedError(f"{timestamp} is no time in nanoseconds")
        newest = self.newest.get(key, 0)
        if int(timestamp) < newest - MAX_AGE_NS:
            return False
        self.newest[key] = max(newest, int(timestamp))
        self.store.add(f"{key} {timestamp} {line}", {**labels, "at": timestamp, "message": line})
        return True


def make_handler(endpoint: Elasticsearch | Loki, lock: threading.Lock, authorization: Path) -> type:
    """Return the request handler class for an endpoint."""

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        timeout = 60

        def do_POST(self) -> None:
            body = self.rfile.read(int(self.headers["Content-Length"])).decode()
            headers = {name.lower(): value for name, value in self.headers.items()}
            expected = authorization.read_text().strip()
            if expected and headers.get("authorization") != expected:
                self.answer(401, '{"error": {"type": "security_exception"}, "status": 401}')
            elif self.path != endpoint.path:
                self.answer(404, "404 page not found")
            elif headers.get("content-type") != endpoint.kind:
                self.answer(406, f"Content-Type {headers.get('content-type')} is not supported")
            else:
                self.answer(*self.taken(body, headers))

        def taken(self, body: str, headers: dict[str, str]) -> Response:
            try:
                with lock:
                    return endpoint.ingest(body, headers)
            except (MalformedError, ValueError, KeyError, TypeError, AttributeError) as error:
                return 400, json.dumps({"error": {"type": "illegal_argument_exception", "reason": repr(error)}})

        def answer(self, code: int, text: str) -> None:
            self.send_response(code)
            self.send_header("Content-Length", str(len(text.encode())))
            self.end_headers()
            self.wfile.write(text.encode())

        def log_message(self, *_: object) -> None:
            """Log nothing."""

    return Handler


def create_server(
    kind: str, address: str, port: int, folder: Path, authorization: Path, *tls: str
) -> ThreadingHTTPServer:
    """Return the listening server. `tls` is empty, or the paths of a certificate and its key."""
    store = Store(folder, kind)
    endpoint = Elasticsearch(store) if kind == "elasticsearch" else Loki(store)
    server = ThreadingHTTPServer((address, port), make_handler(endpoint, store.lock, authorization))
    server.daemon_threads = True
    if tls:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*tls)
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
    return server


if __name__ == "__main__":
    api, bind_address, port_text, directory, header_file, *tls_files = sys.argv[1:]
    create_server(
        api, bind_address, int(port_text), Path(directory), Path(header_file), *tls_files
    ).serve_forever()
