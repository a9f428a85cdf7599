"""Build requests for the bulk API of Elasticsearch and OpenSearch, and interpret the responses.

To prevent duplicates, a record's id is a digest of its content. If this log receiver or another one has already
sent the record, the endpoint responds that the record exists (409).
"""

import json
import re
import time
from collections.abc import Sequence
from typing import Any

from cluster_node.logs.shipper.endpoint import NotAcceptedError, error_text
from cluster_node.logs.shipper.protocol import Settings
from cluster_node.logs.shipper.record import FIELDS, Record

PATH, CONTENT_TYPE = "/_bulk", "application/x-ndjson"
ACCEPTED, EXISTS, INVALID = (200, 201), 409, 400
# The types of errors that a record's content causes. Errors of an index, such as the limit of shards or a closed
# index, have the status 400 too, but end when an administrator repairs the index.
RECORD_ERRORS = {
    "document_parsing_exception",
    "mapper_parsing_exception",
    "max_bytes_length_exceeded_exception",
    "strict_dynamic_mapping_exception",
}
INDEX_REASONS = re.compile(r"failed to parse mapping|limit of total fields", re.IGNORECASE)  # despite such a type


def headers(_: Settings) -> dict[str, str]:
    """Return an empty dictionary, because this API needs no additional headers."""
    return {}


def body(settings: Settings, records: Sequence[Record]) -> bytes:
    """Return a bulk request. settings["index"] is a strftime(3) format, filled with the record's time in UTC."""
    rows: list[dict[str, Any]] = []
    for record in records:
        index = time.strftime(settings["index"], time.gmtime(record.seconds))
        rows.append({"create": {"_index": index, "_id": record.digest(settings["cluster"])}})
        fields = {name: getattr(record, name) for name in FIELDS}
        rows.append(
            {"@timestamp": f"{record.at}Z", "cluster": settings["cluster"], "stream": record.stream, **fields}
        )
    return "".join(f"{json.dumps(row, separators=(',', ':'))}\n" for row in rows).encode()


def parse_refusals(_: Settings, status: int, text: str) -> tuple[int, str]:
    """Return how many records the endpoint will never accept, and why.

    Raises NotAcceptedError if the whole request must be sent again. That includes a request of which no record
    fits the mapping, because then the mapping is more likely to be wrong than the records.
    """
    if status not in ACCEPTED:
        raise NotAcceptedError(error_text(status, text))
    items = record_results(text)
    failed = [item for item in items if item["status"] not in (*ACCEPTED, EXISTS)]
    retryable = [item for item in failed if not is_invalid(item) or len(failed) == len(items)]
    if retryable:
        raise NotAcceptedError(error_text(retryable[0]["status"], refusal_reason(retryable[0])))
    return len(failed), refusal_reason(failed[0]) if failed else ""


def is_invalid(item: dict[str, Any]) -> bool:
    """Return whether a record was refused because of its content, judging by the error and its causes."""
    error, causes = item["error"], []
    while isinstance(error, dict):
        causes.append(error)
        error = error.get("caused_by")
    return (
        item["status"] == INVALID
        and any(cause.get("type") in RECORD_ERRORS for cause in causes)
        and not any(INDEX_REASONS.search(str(cause.get("reason"))) for cause in causes)
    )


def record_results(text: str) -> list[dict[str, Any]]:
    """Return the status and the error of each record in a bulk response."""
    try:
        items = [next(iter(item.values())) for item in json.loads(text)["items"]]
        return [{"status": item["status"], "error": item.get("error")} for item in items]
    except (ValueError, KeyError, TypeError, AttributeError, StopIteration):
        raise NotAcceptedError(f"its answer is not a valid bulk response: {text[:100]}") from None


def refusal_reason(item: dict[str, Any]) -> str:
    """Return why a record was refused, as the endpoint reports it."""
    error = item["error"]
    return str(error.get("reason", "")) if isinstance(error, dict) else str(error or "")
