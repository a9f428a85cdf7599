"""Send the logs that this node has received to Elasticsearch and Loki, and report each endpoint's progress.

rsyslog cannot do this itself. Its module omelasticsearch (8.2302) loses records if the endpoint responds with 401,
429 or 503. Debian 12 and 13 do not have the module omhttp, which Loki would need.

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
from cluster_node.base.metrics import write_samples
from cluster_node.logs.shipper import elasticsearch, loki
from cluster_node.logs.shipper.endpoint import Endpoint
from cluster_node.logs.shipper.filling import IndexShipper
from cluster_node.logs.shipper.progress import Progress
from cluster_node.logs.shipper.protocol import Protocol
from cluster_node.logs.shipper.shipping import Shipper
from cluster_node.logs.shipper.stored_logs import StoredLogs

REPORT_INTERVAL = 2.0
STOP_TIMEOUT = 10  # seconds that a running request gets to finish after SIGTERM
PROTOCOLS: Mapping[str, Protocol] = {"elasticsearch": elasticsearch, "loki": loki}
METRICS = {  # by the metric's name: its key in the status, and its help text
    "shipped_until_timestamp_seconds": ("until", "All logs that were received before this time were sent."),
    "shipped_records_total": ("sent", "Records that the endpoint accepted or already had."),
    "refused_records_total": ("refused", "Records that the endpoint will never accept."),
    "lost_bytes_total": ("lost_bytes", "Bytes that the receiver removed before they were sent."),
}
HELP = {name: text for name, (_, text) in METRICS.items()}


def main() -> int:
    """Send logs until SIGTERM, or until the settings file is removed. Return 1 if a thread stops unexpectedly."""
    path, secrets_path = sys.argv[1:]
    settings, stopping = read_json(path), threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    shippers = list(create_shippers(settings, read_json(secrets_path)))
    threads = [threading.Thread(target=shipper.run, args=(stopping,), daemon=True) for shipper in shippers]
    for thread in threads:
        thread.start()
    write_status(settings["run"], shippers)
    while os.path.exists(path) and not stopping.wait(REPORT_INTERVAL):
        write_status(settings["run"], shippers)
        if not all(thread.is_alive() for thread in threads):
            return 1
    stopping.set()
    for thread in threads:
        thread.join(STOP_TIMEOUT)
    return 0


def create_shippers(settings: Mapping[str, Any], secrets: Mapping[str, str]) -> Iterator[Shipper]:
    """Yield one Shipper for each endpoint."""
    for row in settings["endpoints"]:
        endpoint_settings = {"cluster": settings["cluster"], "alone": settings["alone"], **row}
        protocol = PROTOCOLS[row["kind"]]
        endpoint = Endpoint(endpoint_settings, secrets.get(row["name"], ""), protocol.headers(endpoint_settings))
        progress = Progress(os.path.join(settings["state"], f"{row['name']}.json"))
        stored = StoredLogs(settings["logs"], settings["security"])
        kind = IndexShipper if row.get("keep_days") else Shipper
        yield kind(endpoint_settings, endpoint, protocol, stored, progress, log)


def log(text: str) -> None:
    """Write a message to the journal."""
    print(text, flush=True)


def write_status(folder: str, shippers: list[Shipper]) -> None:
    """Write the files for `cluster status` and Prometheus."""
    status = {shipper.name: shipper.progress.status() for shipper in shippers}
    write_atomically(os.path.join(folder, "status.json"), json.dumps(status))
    samples = (
        (name, {"endpoint": it}, row[key]) for name, (key, _) in METRICS.items() for it, row in status.items()
    )
    write_samples(os.path.join(folder, "logs.prom"), "cluster_logs", samples, HELP)
