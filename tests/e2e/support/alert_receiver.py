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

from ..conftest import Stack, lab_folder, running_lab
from .command import cluster, wait_for

TOKEN = "a-token-for-this-test"
# labels that identify an alert's subject; if an alert has several of them, the first one is used
SUBJECT_LABELS = ("instance", "address", "proxy", "database", "cache", "share")
ALERT_TIMEOUT = 60  # seconds; an alert arrives after about five seconds, but the machine may be busy


@dataclass
class Receiver:
    """A webhook receiver that stores the last status of each alert."""

    port: int = 0
    state: dict[tuple[str, str], str] = field(default_factory=dict)
    summaries: list[str] = field(default_factory=list)
    refused: int = 0
    failing: bool = False  # whether the receiver responds with status 500

    def store_alerts(self, document: dict[str, list[dict[str, dict[str, str]]]]) -> None:
        """Store the alerts of a request from Alertmanager. If several have the same key, a firing one wins."""
        for alert in sorted(document["alerts"], key=lambda alert: alert["status"] == "firing"):
            labels = alert["labels"]
            subject = next((labels[label] for label in SUBJECT_LABELS if labels.get(label)), "")
            self.state[labels["alertname"], subject] = str(alert["status"])
            self.summaries.append(alert["annotations"]["summary"])

    def wait_for_status(self, alerts: set[tuple[str, str]], status: str, seconds: float) -> float:
        """Wait until all `alerts` have `status`, and return the seconds waited. Raises AssertionError."""

        def pending() -> set[tuple[str, str]]:
            return {alert for alert in alerts if self.state.get(alert) != status}

        try:
            return wait_for(f"the alerts {alerts} to be {status}", lambda: not pending(), seconds)
        except AssertionError as error:
            raise AssertionError(f"{error}; lacking: {pending()}") from None

    @contextmanager
    def listening(self) -> Iterator[None]:
        """Receive requests on all addresses of this machine."""
        receiver = self

        class Hook(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers["Content-Length"]))
                authorized = self.headers["Authorization"] == f"Bearer {TOKEN}"
                receiver.refused += not authorized
                if authorized and not receiver.failing:
                    receiver.store_alerts(json.loads(body))
                self.send_response((500 if receiver.failing else 200) if authorized else 401)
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
def alerting_lab(receiver: Receiver, folder: Path, text: str) -> Iterator[Stack]:
    """Run a lab that sends its alerts to a receiver, with a token from the lab's secrets."""
    name = re.findall(r"^name: (\S+)", text, re.MULTILINE)[0]
    Secrets.open(lab_folder(folder) / "secrets.yml", name).ensure("hook_token", lambda: TOKEN)
    with running_lab(folder, text.replace("PORT", str(receiver.port))) as stack:
        yield stack


def firing_alerts(stack: Stack) -> dict[tuple[str, str], str]:
    """Return the severity of all alerts that fire according to `cluster alerts`."""
    result = cluster("alerts", "-C", stack.folder, "-o", "json")
    assert result.code in (0, 1), result
    rows = [row for row in result.json["alerts"] if row["state"] == "firing"]
    assert (result.code == 1) == bool(rows)
    return {(row["name"], row["labels"].get("instance", "")): row["severity"] for row in rows}


def trigger_alerts(
    stack: Stack,
    receiver: Receiver,
    faults: Mapping[str, str],
    expected: set[tuple[str, str]],
    seconds: float = ALERT_TIMEOUT,
) -> None:
    """Run `faults`, which maps nodes to commands, and wait until the `expected` alerts fire."""
    for node, command in faults.items():
        stack.on(node, command)
    elapsed = receiver.wait_for_status(expected, "firing", seconds)
    print(f"received {len(expected)} alerts {elapsed:.1f} s after the faults")


def wait_until_resolved(receiver: Receiver, expected: set[tuple[str, str]]) -> None:
    """Wait until the receiver is notified that the `expected` alerts are resolved."""
    elapsed = receiver.wait_for_status(expected, "resolved", ALERT_TIMEOUT)
    print(f"received their end {elapsed:.1f} s after the faults were gone")
