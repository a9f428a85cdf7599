"""Build requests for Loki's push API, and interpret the responses.

Loki removes duplicates: if several records have the same labels, time and text, it shows only one. If Loki
permanently refuses some records of a request, it still accepts the others, and responds with status 400.
"""

import json
import re
from collections.abc import Sequence
from typing import Any

from cluster_node.logs.shipper.endpoint import NotAcceptedError, error_text
from cluster_node.logs.shipper.protocol import Settings
from cluster_node.logs.shipper.record import Record

PATH, CONTENT_TYPE = "/loki/api/v1/push", "application/json"
ACCEPTED, INVALID = (200, 204), 400
LABELS = ("node", "service", "severity", "stream")
IGNORED = re.compile(r"total ignored: (\d+) out of")
LATE = re.compile(r"too far behind|out of order")
INVALID_RECORDS = re.compile(r"too far behind|out of order|too old|too new|[Mm]ax entry size")
TEMPORARY = re.compile(r"limit exceeded|ingestion blocked")  # a response can list these beside invalid records
ERROR_GROUP = re.compile(r"(?:^|; )(\d+) errors(?: like)?: ")


def headers(settings: Settings) -> dict[str, str]:
    """Return the tenant header if a tenant is configured."""
    return {"X-Scope-OrgID": settings["tenant"]} if settings["tenant"] else {}


def body(settings: Settings, records: Sequence[Record]) -> bytes:
    """Return the body of a request to Loki's push API."""
    streams: dict[tuple[str, ...], dict[str, Any]] = {}
    for record in records:
        labels = {"cluster": settings["cluster"]} | {name: getattr(record, name) for name in LABELS}
        row = streams.setdefault(tuple(labels.values()), {"stream": labels, "values": []})
        text = f"{record.uid} {record.speaker}[{record.pid}]: {record.message}"
        row["values"].append([str(record.nanoseconds), text])
    return json.dumps({"streams": list(streams.values())}, separators=(",", ":")).encode()


def parse_refusals(settings: Settings, status: int, text: str) -> tuple[int, str]:
    """Return how many records Loki will never accept, and why.

    Raises NotAcceptedError if the whole request must be sent again.

    If several receivers send the same logs (settings["alone"] is false), records that Loki rejects as "too far
    behind" do not count as refused. That error means that another receiver has sent newer records. Each receiver
    sends in time order, so the other receiver has already sent the rejected records too.
    """
    if status in ACCEPTED:
        return 0, ""
    groups = error_groups(text)
    if status != INVALID or TEMPORARY.search(text) or not all(INVALID_RECORDS.search(why) for _, why in groups):
        raise NotAcceptedError(error_text(status, text))
    refused = [(count, why) for count, why in groups if settings["alone"] or not LATE.search(why)]
    return sum(count for count, _ in refused), " ".join(refused[0][1].split())[:200] if refused else ""


def error_groups(text: str) -> list[tuple[int, str]]:
    """Return the errors of a response, each as (number of records, message).

    Loki's distributor writes "2 errors like: A; 5 errors like: B", or only the message of a single error. Its
    ingester ends a message with "total ignored: 3 out of 9".
    """
    first, *rest = ERROR_GROUP.split(text)
    groups = [("1", first)] if first or not rest else []
    groups += zip(rest[::2], rest[1::2], strict=True)
    return [(sum(map(int, IGNORED.findall(why))) or int(count), why) for count, why in groups]
