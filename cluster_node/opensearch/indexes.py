"""Keep the index template, and remove old indexes. There is one index for each day.

The template has a random `generation`. A receiver that sees a new one sends all its logs again. Without the
template, it sends nothing.
"""

import time
import uuid
from collections.abc import Mapping
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.base.log_index import INDEX_FORMAT, INDEXES, SEPARATOR, TEMPLATE
from cluster_node.opensearch.api import request

Settings = Mapping[str, Any]
FORMAT = 1  # increase it if the template changes
DAY = 86400
KEYWORDS = ("cluster", "stream", "node", "service", "severity", "uid", "speaker", "pid")
# After a crash, OpenSearch indexes this much again before it answers. Its default of 512 MB takes minutes.
QUICK_RECOVERY = {"translog.flush_threshold_size": "16mb"}
ANALYSIS = {
    "tokenizer": {"words": {"type": "pattern", "pattern": SEPARATOR}},
    "filter": {"short": {"type": "truncate", "length": 255}},  # a record with an immense word would be refused
    "analyzer": {"words": {"tokenizer": "words", "filter": ["lowercase", "short"]}},
}
FIELDS = {
    "@timestamp": {"type": "date_nanos"},
    "message": {"type": "text", "analyzer": "words", "norms": False},
    **{name: {"type": "keyword", "ignore_above": 1024} for name in KEYWORDS},
}


def stored_notes() -> dict[str, Any]:
    """Return what `write_template` has noted in the template; empty if there is none."""
    found = request("GET", TEMPLATE)
    return dict(found["index_templates"][0]["index_template"].get("_meta", {})) if found else {}


def wanted_notes(settings: Settings) -> dict[str, Any]:
    """Return the values from which the template is made."""
    return {"format": FORMAT, "replicas": settings["replicas"], "keep_days": settings["keep_days"]}


def write_template(settings: Settings, generation: str) -> None:
    """Write the template, and apply its number of replicas to the existing indexes."""
    replicas = {"number_of_replicas": settings["replicas"]}
    request("PUT", f"/{INDEXES}/_settings", replicas)
    template = {
        "settings": {"number_of_shards": 1, **replicas, **QUICK_RECOVERY, "analysis": ANALYSIS},
        "mappings": {"dynamic": False, "properties": FIELDS},
    }
    notes = {**wanted_notes(settings), "generation": generation}
    request("PUT", TEMPLATE, {"index_patterns": [INDEXES], "template": template, "_meta": notes})


def set_up(settings: Settings, mode: str) -> dict[str, Any]:
    """Write the template if it differs, unless `mode` is "look". Return a report for the run."""
    notes = stored_notes()
    if wanted_notes(settings).items() <= notes.items():
        return {"actions": [], "diff": ""}
    is_complete = notes.get("keep_days", 0) >= settings["keep_days"]
    if mode != "look":
        write_template(settings, notes["generation"] if is_complete else uuid.uuid4().hex)
    return {"actions": ["update the log index" if is_complete else "fill the log index"], "diff": ""}


def listing() -> list[dict[str, Any]]:
    """Return the indexes of the logs. An index that has lost all its copies has no numbers."""
    columns = "index,health,docs.count,pri.store.size"
    return list(request("GET", f"/_cat/indices/{INDEXES}?format=json&bytes=b&h={columns}", seconds=5) or ())


def expire(settings: Settings) -> None:
    """Delete the indexes whose records are all too old."""
    oldest = time.strftime(INDEX_FORMAT, time.gmtime(time.time() - settings["keep_days"] * DAY))
    for name in (row["index"] for row in listing()):
        if len(name) == len(oldest) and name < oldest:
            request("DELETE", f"/{name}")


def refill(settings: Settings) -> str:
    """Make the receivers send their logs again, and return the new generation. Raises RefusedError."""
    if broken := [row["index"] for row in listing() if row["health"] == "red"]:
        health = request("GET", "/_cluster/health")
        if health["number_of_nodes"] < settings["members"] or health["initializing_shards"]:
            raise RefusedError(f"{broken[0]} may come back with a node that is down or starting")
        for name in broken:  # they accept no records
            request("DELETE", f"/{name}")
    write_template(settings, generation := uuid.uuid4().hex)
    return generation
