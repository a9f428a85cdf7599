"""`cluster status` shows the progress of shipping logs to external endpoints."""

import json
from typing import Any

import pytest

from cluster_cli.base.outcome import Outcome
from cluster_cli.operations.status.questions import node_queries
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.services.logs import status as shipping
from tests.connections import ACCESS

TOPOLOGY = parse("""
name: shop
provider: podman
network: {subnet: 10.0.0.0/24}
nodes: {mon1: {}, mon2: {}, web1: {}}
logs: {nodes: [mon1, mon2], ship: {loki: {loki: "https://loki.example.com"}}}
""")
INVENTORY = render(TOPOLOGY, ACCESS)
NOW = 1769860800.0  # 2026-01-31 12:00 UTC

SHIPPER_LOGS_COMMAND = "cluster logs -n mon2 -s cluster-log-shipper"


def progress(behind: float, error: str = "", name: str = "loki") -> Outcome:
    row = {"until": NOW - behind, "error": error, "since": 0, "sent": 5, "refused": 1, "lost_bytes": 0}
    return Outcome(0, json.dumps({name: row}), "")


def shipping_status(**outcomes: Outcome) -> dict[str, Any]:
    return shipping.describe_endpoints(INVENTORY.group("logs"), outcomes, NOW)


def test_only_receivers_are_queried() -> None:
    queries = {host.name: node_queries(TOPOLOGY, host).get("shipping") for host in INVENTORY.hosts}
    assert queries == {"mon1": shipping.STATE_COMMAND, "mon2": shipping.STATE_COMMAND, "web1": None}


def test_each_receiver_reports_the_progress_of_an_endpoint() -> None:
    rows = shipping_status(mon1=progress(1.2), mon2=progress(7200, "it does not let us write (403)"))
    assert rows == {
        "loki": {
            "url": "https://loki.example.com",
            "receivers": {
                "mon1": {
                    "until": "2026-01-31T11:59:58+00:00",
                    "behind_seconds": 1,
                    "error": "",
                    "sent": 5,
                    "refused": 1,
                    "lost_bytes": 0,
                },
                "mon2": {
                    "until": "2026-01-31T10:00:00+00:00",
                    "behind_seconds": 7200,
                    "error": "it does not let us write (403)",
                    "sent": 5,
                    "refused": 1,
                    "lost_bytes": 0,
                },
            },
        }
    }
    assert list(shipping.problems(rows)) == [
        ("mon2: forwarding logs to `loki` is 2 h behind: it does not let us write (403)", SHIPPER_LOGS_COMMAND)
    ]
    assert list(shipping.summary_lines(rows)) == [
        "logs sent to loki (https://loki.example.com): all by mon1, all but the last 2 h by mon2"
    ]


def test_only_a_long_delay_of_an_endpoint_is_reported() -> None:
    assert list(
        shipping.problems(shipping_status(mon1=progress(29, "nothing listens there"), mon2=progress(300)))
    ) == [
        (
            "mon2: forwarding logs to `loki` is 5 min behind: logs arrive faster than they are sent",
            SHIPPER_LOGS_COMMAND,
        )
    ]


@pytest.mark.parametrize(
    "answer", [Outcome(255, "", "no route"), Outcome(0, "{", ""), Outcome(1, "", ""), progress(1, name="other")]
)
def test_a_receiver_without_a_reply_has_no_status(answer: Outcome) -> None:
    rows = shipping_status(mon1=answer)
    assert rows["loki"]["receivers"] == {"mon1": None, "mon2": None}
    assert list(shipping.problems(rows)) == []
    summary = ", ".join(f"an unknown number by {node}" for node in ("mon1", "mon2"))
    assert list(shipping.summary_lines(rows)) == [f"logs sent to loki (https://loki.example.com): {summary}"]


def test_receivers_without_endpoints_have_no_rows() -> None:
    plain = parse("name: s\nprovider: podman\nnodes: {a: {}}\nlogs: {nodes: [a]}\n")
    assert shipping.describe_endpoints(render(plain, ACCESS).group("logs"), {}, NOW) == {}
