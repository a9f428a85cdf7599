"""Send the logs that this node has received to Elasticsearch and Loki, and report each endpoint's progress.

rsyslog cannot do this itself: its omelasticsearch (8.2302) loses records that are answered with 401, 429 or 503,
and Debian 12 and 13 have no omhttp for Loki.

Usage: log-shipper SETTINGS SECRETS
"""

import json
import os
import signal
import sys
import threading
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_node.base.files import read_json, write_atomically
from cluster_node.logs.shipper import elasticsearch, loki
from cluster_node.logs.shipper.endpoint import Endpoint
from cluster_node.logs.shipper.progress import Progress
from cluster_node.logs.shipper.protocol import Protocol
from cluster_node.logs.shipper.shipping import Shipping
from cluster_node.logs.shipper.stored_logs import StoredLogs

REPORT_INTERVAL = 2.0  # seconds
STOP_SECONDS = 10  # how long a running request may still take after SIGTERM
PROTOCOLS: Mapping[str, Protocol] = {"elasticsearch": elasticsearch, "loki": loki}
METRICS = (  # name, key of the status, type, help
    (
        "shipped_until_timestamp_seconds",
        "until",
        "gauge",
        "All logs that were received before this time were sent.",
    ),
    ("shipped_records_total", "sent", "counter", "Records that the endpoint accepted, or had already."),
    ("refused_records_total", "refused", "counter", "Records that the endpoint will never accept."),
    ("lost_bytes_total", "lost_bytes", "counter", "Bytes that were removed here before they were sent."),
)


def main() -> int:
    """Send until SIGTERM, or until the settings are removed. Return 1 if a thread ended by itself."""
    path, secrets = sys.argv[1:]
    settings, stopping = read_json(path), threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    running = list(shippings(settings, read_json(secrets)))
    threads = [threading.Thread(target=each.run, args=(stopping,), daemon=True) for each in running]
    for thread in threads:
        thread.start()
    report(settings["run"], running)
    while os.path.exists(path) and not stopping.wait(REPORT_INTERVAL):
        report(settings["run"], running)
        if not all(thread.is_alive() for thread in threads):
            return 1
    stopping.set()
    for thread in threads:
        thread.join(STOP_SECONDS)
    return 0


def shippings(settings: Mapping[str, Any], secrets: Mapping[str, str]) -> Iterator[Shipping]:
    """Yield one Shipping for each endpoint."""
    for row in settings["endpoints"]:
        endpoint_settings = {"cluster": settings["cluster"], "alone": settings["alone"], **row}
        protocol = PROTOCOLS[row["kind"]]
        endpoint = Endpoint(endpoint_settings, secrets.get(row["name"], ""), protocol.headers(endpoint_settings))
        progress = Progress(os.path.join(settings["state"], f"{row['name']}.json"))
        stored = StoredLogs(settings["logs"], settings["security"])
        yield Shipping(endpoint_settings, endpoint, protocol, stored, progress, say)


def say(text: str) -> None:
    """Write a message to the journal."""
    print(text, flush=True)


def report(folder: str, running: list[Shipping]) -> None:
    """Write the files for `cluster status` and Prometheus."""
    status = {each.name: each.progress.status() for each in running}
    write_atomically(os.path.join(folder, "status.json"), json.dumps(status))
    write_atomically(os.path.join(folder, "logs.prom"), metrics(status))


def metrics(status: Mapping[str, Mapping[str, object]]) -> str:
    """Return the metrics in the Prometheus text format. `status` has the status of each endpoint, by name."""
    lines = []
    for name, key, kind, what in METRICS:
        lines += [f"# HELP cluster_logs_{name} {what}", f"# TYPE cluster_logs_{name} {kind}"]
        lines += [f'cluster_logs_{name}{{endpoint="{each}"}} {row[key]}' for each, row in status.items()]
    return "".join(f"{line}\n" for line in lines)
