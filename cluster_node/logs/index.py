"""Search the log index from a receiver, with the shipper's account. An answer is complete, or there is none."""

import time
from collections.abc import Callable, Iterator
from contextlib import closing
from typing import Any

from cluster_node.base.files import read_json
from cluster_node.base.log_index import ENDPOINT, INDEXES
from cluster_node.logs.query import Query
from cluster_node.logs.shipper.endpoint import Endpoint, NotAcceptedError

FOLDER, STATUS = "/etc/cluster/logs/shipping", "/run/cluster-log-shipper/status.json"
SEARCH, SCROLL = f"/{INDEXES}/_search?allow_partial_search_results=false", "/_search/scroll"
LINE = "{at}+00:00 {node} {service} {severity} {uid} {speaker}[{pid}]: {message}\n"
PAGE = 5000  # records or counts in one response
MAX_LAG_SECONDS, DAY = 15, 86400
Search = Callable[[Endpoint, Query], Iterator[str]]


def ask(search: Search, query: Query, after: float) -> list[str]:
    """Return the lines from the first server that has them all. Raises NotAcceptedError, with the reason."""
    try:
        settings = {row["name"]: row for row in read_json(f"{FOLDER}/settings.json")["endpoints"]}[ENDPOINT]
        secret, progress = read_json(f"{FOLDER}/secrets.json")[ENDPOINT], read_json(STATUS)[ENDPOINT]
    except (OSError, KeyError):
        raise NotAcceptedError("this node's shipper does not fill it") from None
    if after < time.time() - settings["keep_days"] * DAY - MAX_LAG_SECONDS:
        raise NotAcceptedError(f"it keeps records for only {settings['keep_days']}d")
    if not progress.get("generation") or progress["until"] < time.time() - MAX_LAG_SECONDS:
        raise NotAcceptedError(progress["error"] or "it does not have all records yet")
    reasons = []
    with closing(Endpoint(settings, secret, {})) as endpoint:
        for _ in settings["hosts"]:
            try:
                return list(search(endpoint, query))
            except NotAcceptedError as error:
                reasons.append(f"{endpoint.host}: {error}")
                endpoint.use_next_host()
    raise NotAcceptedError("; ".join(reasons))


def condition(query: Query) -> dict[str, Any]:
    """Return a query in the language of OpenSearch."""
    times = {"gte": query.since, "lte": query.until}
    choices = {"node": query.nodes, "service": query.services, "stream": ["security"] if query.security else []}
    parts = [
        {"range": {"@timestamp": {name: value for name, value in times.items() if value}}},
        *({"terms": {name: list(values)}} for name, values in choices.items() if values),
        *({"term": {name: value}} for name, value in query.fields),
        *({"match_phrase": {"message": phrase}} for phrase in query.words),
    ]
    return {"bool": {"filter": parts}}


def complete(answer: dict[str, Any]) -> dict[str, Any]:
    """Return an answer. Raises NotAcceptedError if it may lack records."""
    shards = answer["_shards"]
    if answer["timed_out"] or not shards["total"] or shards["successful"] < shards["total"]:
        raise NotAcceptedError("a part of it is missing")
    return answer


def records(endpoint: Endpoint, query: Query) -> Iterator[str]:
    """Yield the matching records as the files have them, in any order."""
    body = {"query": condition(query), "size": PAGE, "sort": ["_doc"]}
    answer = complete(endpoint.call("POST", f"{SEARCH}&scroll=1m", body))
    while True:
        rows = [hit["_source"] for hit in answer["hits"]["hits"]]
        yield from (LINE.format(at=row["@timestamp"].removesuffix("Z"), **row) for row in rows)
        if len(rows) < PAGE:
            break
        answer = complete(endpoint.call("POST", SCROLL, {"scroll": "1m", "scroll_id": answer["_scroll_id"]}))
    if "_scroll_id" in answer:
        endpoint.call("DELETE", SCROLL, {"scroll_id": answer["_scroll_id"]})


def count(endpoint: Endpoint, query: Query) -> Iterator[str]:
    """Yield NODE SERVICE NUMBER for the matching records."""
    groups = {"size": PAGE, "sources": [{name: {"terms": {"field": name}}} for name in ("node", "service")]}
    while True:
        body = {"query": condition(query), "size": 0, "aggs": {"groups": {"composite": groups}}}
        found = complete(endpoint.call("POST", SEARCH, body))["aggregations"]["groups"]
        yield from (
            f"{row['key']['node']} {row['key']['service']} {row['doc_count']}\n" for row in found["buckets"]
        )
        if len(found["buckets"]) < PAGE:
            return
        groups["after"] = found["after_key"]
