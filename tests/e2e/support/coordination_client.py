"""An etcd or ZooKeeper client that runs on a node. It writes with many threads, or reads one member's keys.

    write   print a line for each write: its result (ok, unknown or refused), its number, and the monotonic time
    read    print a line for each key: number, writer, sequence

The arguments are the verb and the settings as JSON: addresses, certificate (a directory), account, prefix,
seconds, pause (between two writes) and stop (a file whose existence stops the writes early). The password is read
from standard input.
"""

import base64
import http.client
import json
import ssl
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any

WRITERS, ATTEMPTS = 16, 6
RESPONSE_SECONDS, LOGIN_SECONDS = 1.0, 10.0  # a login gets more time, because checking a password is slow
SPAN = 10**12  # size of each writer's range of key numbers, as in verdict.py
AUTHORITY = "/etc/cluster/certificates/ca.pem"


class Etcd:
    """An etcd client. It logs in once, and uses the resulting token with all members."""

    errors = (OSError, ValueError, http.client.HTTPException)

    def __init__(self, settings: dict[str, Any], context: ssl.SSLContext, password: str) -> None:
        self.settings, self.context, self.token = settings, context, ""
        login = {"name": settings["account"], "password": password}
        for number in range(ATTEMPTS):
            address = settings["addresses"][number % len(settings["addresses"])]
            with suppress(*self.errors):
                self.token = str(
                    self.call(self.connect(address, LOGIN_SECONDS), "auth/authenticate", login)["token"]
                )
                return
        sys.exit("no member accepts the login")

    def connect(self, address: str, seconds: float = RESPONSE_SECONDS) -> http.client.HTTPSConnection:
        """Return a connection to a member."""
        connection = http.client.HTTPSConnection(address, 2379, timeout=seconds, context=self.context)
        connection.connect()
        return connection

    def call(self, connection: http.client.HTTPSConnection, path: str, fields: dict[str, Any]) -> dict[str, Any]:
        """Send a request, and return the parsed response."""
        headers = {"Authorization": self.token} if self.token else {}
        connection.request("POST", f"/v3/{path}", json.dumps(fields), headers)
        response = connection.getresponse()
        document: dict[str, Any] = json.loads(response.read())
        if response.status != http.HTTPStatus.OK:
            raise OSError(document.get("error"))
        return document

    def write(self, connection: http.client.HTTPSConnection, number: int, value: str) -> None:
        """Write a key."""
        row = {"key": encode_base64(f"{self.settings['prefix']}{number}"), "value": encode_base64(value)}
        self.call(connection, "kv/put", row)

    def rows(self) -> Iterator[str]:
        """Yield the keys that the first member has locally, without asking the other members."""
        prefix = self.settings["prefix"]
        end = prefix[:-1] + chr(ord(prefix[-1]) + 1)
        fields = {"key": encode_base64(prefix), "range_end": encode_base64(end), "serializable": True}
        connection = self.connect(self.settings["addresses"][0], LOGIN_SECONDS)
        for pair in self.call(connection, "kv/range", fields).get("kvs", ()):
            key, value = (base64.b64decode(pair[name]).decode() for name in ("key", "value"))
            yield f"{key.removeprefix(prefix)} {value}"


def encode_base64(text: str) -> str:
    """Return a key or value as etcd's gateway expects it."""
    return base64.b64encode(text.encode()).decode()


def write(client: Etcd, writer: int, deadline: float, lines: list[str]) -> None:
    """Write keys one after the other. After a failure, continue with the next member."""
    member, sequence, connection = writer, 0, None
    addresses = client.settings["addresses"]
    while time.monotonic() < deadline and not Path(client.settings["stop"]).exists():
        sequence += 1
        number, kind = (writer + 1) * SPAN + sequence, "refused"
        try:
            connection = connection or client.connect(addresses[member % len(addresses)])
            kind = "unknown"
            client.write(connection, number, f"{writer} {sequence}")
            kind = "ok"
        except client.errors:
            member, connection = member + 1, None
        lines.append(f"{kind} {number} {time.monotonic():.3f}")
        time.sleep(client.settings["pause"])


def main() -> None:
    """Execute the verb in the arguments."""
    settings = json.loads(sys.argv[2])
    context = ssl.create_default_context(cafile=AUTHORITY)
    context.load_cert_chain(*(f"{settings['certificate']}/{name}.pem" for name in ("cert", "key")))
    # For ZooKeeper, the caller prepends zookeeper_client.py to this script, so the class ZooKeeper exists.
    client = globals().get("ZooKeeper", Etcd)(settings, context, sys.stdin.read().strip())
    if sys.argv[1] == "read":
        print(*client.rows(), sep="\n")
        return
    lines: list[str] = []
    deadline = time.monotonic() + settings["seconds"]
    threads = [threading.Thread(target=write, args=(client, n, deadline, lines)) for n in range(WRITERS)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    print(*lines, sep="\n")


if __name__ == "__main__":
    main()
