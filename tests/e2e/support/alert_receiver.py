"""A receiver of alerts, and helpers that cause faults and wait for the resulting alerts."""

import json
import re
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from cluster_cli.security.secrets.store import Secrets

from ..conftest import Stack, place, running
from .command import cluster, wait_for

TOKEN = "a-token-for-this-test"
ABOUT = ("instance", "address", "proxy", "database", "cache", "share")  # the first one names the subject
PATIENCE = 60  # seconds; an alert needs about five, but the machine may be busy


@dataclass
class Receiver:
    """A webhook receiver that stores the last status of each alert."""

    port: int = 0
    state: dict[tuple[str, str], str] = field(default_factory=dict)
    summaries: list[str] = field(default_factory=list)
    refused: int = 0
    failing: bool = False  # whether the receiver responds with status 500

    def take(self, document: dict[str, list[dict[str, dict[str, str]]]]) -> None:
        """Store the alerts of a request from Alertmanager."""
        for alert in document["alerts"]:
            labels = alert["labels"]
            about = next((labels[each] for each in ABOUT if labels.get(each)), "")
            self.state[labels["alertname"], about] = str(alert["status"])
            self.summaries.append(alert["annotations"]["summary"])

    def waited(self, wanted: set[tuple[str, str]], status: str, seconds: float) -> float:
        """Wait until all `wanted` alerts have `status`, and return the seconds waited. Raises AssertionError."""

        def lacking() -> set[tuple[str, str]]:
            return {each for each in wanted if self.state.get(each) != status}

        try:
            return wait_for(f"the alerts {wanted} to be {status}", lambda: not lacking(), seconds)
        except AssertionError as error:
            raise AssertionError(f"{error}; lacking: {lacking()}") from None

    @contextmanager
    def listening(self) -> Iterator[None]:
        """Receive requests on all addresses of this machine."""
        receiver = self

        class Hook(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers["Content-Length"]))
                known = self.headers["Authorization"] == f"Bearer {TOKEN}"
                receiver.refused += not known
                if known and not receiver.failing:
                    receiver.take(json.loads(body))
                self.send_response((500 if receiver.failing else 200) if known else 401)
                self.end_headers()

            def log_message(self, *_: object) -> None:
                """Log nothing."""

        server = ThreadingHTTPServer(("", 0), Hook)
        self.port = server.server_port
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield
        finally:
            server.shutdown()


@contextmanager
def stand(receiver: Receiver, folder: Path, text: str) -> Iterator[Stack]:
    """Run a lab that sends its alerts to a receiver, with a token from its secrets."""
    name = re.findall(r"^name: (\S+)", text, re.MULTILINE)[0]
    Secrets.open(place(folder) / "secrets.yml", name).ensure("hook_token", lambda: TOKEN)
    with running(folder, text.replace("PORT", str(receiver.port))) as found:
        yield found


def firing(stack: Stack) -> dict[tuple[str, str], str]:
    """Return the severity of all alerts that fire according to `cluster alerts`."""
    done = cluster("alerts", "-C", stack.folder, "-o", "json")
    assert done.code in (0, 1), done
    rows = [row for row in done.json["alerts"] if row["state"] == "firing"]
    assert (done.code == 1) == bool(rows)
    return {(row["name"], row["labels"].get("instance", "")): row["severity"] for row in rows}


def provoke(
    stack: Stack,
    receiver: Receiver,
    faults: Mapping[str, str],
    wanted: set[tuple[str, str]],
    seconds: float = PATIENCE,
) -> None:
    """Run `faults`, which maps nodes to commands, and wait until the `wanted` alerts fire."""
    for node, command in faults.items():
        stack.on(node, command)
    took = receiver.waited(wanted, "firing", seconds)
    print(f"received {len(wanted)} alerts {took:.1f} s after the faults")


def over(receiver: Receiver, wanted: set[tuple[str, str]]) -> None:
    """Wait until the receiver is told that the `wanted` alerts are resolved."""
    took = receiver.waited(wanted, "resolved", PATIENCE)
    print(f"received their end {took:.1f} s after the faults were gone")
