"""A forecast queries Prometheus for past usage and derives findings from the responses."""

import json
import re
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace
from typing import Any
from urllib.parse import parse_qs, urlsplit

import pytest
from click.testing import CliRunner
from rich.console import Console

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.forecast import command
from cluster_cli.commands.session import Session
from cluster_cli.commands.show.forecast import forecast_text
from cluster_cli.contract.connection import Access
from cluster_cli.nodes import monitoring
from cluster_cli.operations.forecast import ask
from cluster_cli.operations.forecast.advice import advice
from cluster_cli.operations.forecast.findings import STATES, build_findings
from cluster_cli.operations.forecast.history import (
    BLOCK_SECONDS,
    BLOCKS_PER_DAY,
    HISTORY_BLOCKS,
    RESOURCES,
    Series,
    block_values,
    parse_series,
    query_paths,
)
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace
from tests.paths import ROOT

TOPOLOGY = parse((ROOT / "tests/golden/inventories/monitoring.yml").read_text(encoding="utf-8"))
ACCESS = Access("/t", "/s", "/k", "/r", "/l")
INVENTORY = render(TOPOLOGY, ACCESS)
NOW = datetime(2026, 11, 28, 12, tzinfo=UTC)
SECONDS = int(NOW.timestamp())
MONTH = timedelta(days=30)
TWO_WEEKS = 14 * BLOCKS_PER_DAY


def prometheus_response(rows: dict[str, list[float]], limit: float = 100.0) -> Outcome:
    """Return a Prometheus response with one disk per node. `rows` has each disk's usage, oldest value first."""
    used, limits = [], []
    for node, values in rows.items():
        labels = {"instance": node, "mountpoint": "/"}
        first = SECONDS - (len(values) - 1) * BLOCK_SECONDS
        used.append(
            {
                "metric": labels,
                "values": [[first + index * BLOCK_SECONDS, str(item)] for index, item in enumerate(values)],
            }
        )
        limits.append({"metric": labels, "value": [SECONDS, str(limit)]})
    results = [used, limits] + [[] for _ in range(2 * len(RESOURCES) - 2)]
    return Outcome(0, "".join(json.dumps({"data": {"result": item}}) + "\n" for item in results), "")


GROWING = [40 + 0.4 * block for block in range(TWO_WEEKS)]
FLAT = [40.0] * TWO_WEEKS


def fake_cluster(monkeypatch: pytest.MonkeyPatch, **responses: Outcome) -> Workspace:
    """Return a cluster whose monitoring nodes return these responses."""
    monkeypatch.setattr(
        monitoring,
        "collect_all",
        lambda work, **_: {host.name: dict.fromkeys(queries, responses[host.name]) for host, queries in work},
    )
    workspace = SimpleNamespace(topology=TOPOLOGY, inventory=INVENTORY, host=INVENTORY.host)
    monkeypatch.setattr(Workspace, "open", lambda _: workspace)
    return workspace  # type: ignore[return-value]


def forecast(monkeypatch: pytest.MonkeyPatch, *nodes: str, **responses: Outcome) -> dict[str, Any]:
    return ask.forecast_document(fake_cluster(monkeypatch, **responses), MONTH, nodes, lambda: NOW)


def test_the_queries_have_one_value_per_block_until_now() -> None:
    queries = [parse_qs(urlsplit(path).query) for path in query_paths(SECONDS)]
    assert len(queries) == 2 * len(RESOURCES)
    for past, limit in zip(queries[::2], queries[1::2], strict=True):
        assert (int(past["end"][0]), int(past["step"][0])) == (SECONDS, BLOCK_SECONDS)
        assert int(past["start"][0]) == SECONDS - (HISTORY_BLOCKS - 1) * BLOCK_SECONDS
        assert limit["query"][0].startswith("last_over_time(")


def test_missing_blocks_are_none() -> None:
    values = [(SECONDS - 3 * BLOCK_SECONDS, "7"), (SECONDS - BLOCK_SECONDS, "8.5")]
    assert block_values(values, SECONDS) == (7.0, None, 8.5, None)
    assert block_values([], SECONDS) == ()


def test_resources_without_a_limit_are_ignored() -> None:
    assert [series.used for series in parse_series(prometheus_response({"db1": FLAT}).stdout, SECONDS)] == [
        tuple(FLAT)
    ]
    assert parse_series(prometheus_response({"db1": FLAT}, limit=0).stdout, SECONDS) == []


def test_the_longest_history_is_used(monkeypatch: pytest.MonkeyPatch) -> None:
    result = forecast(
        monkeypatch, mon1=prometheus_response({"db1": GROWING[-3:]}), mon2=prometheus_response({"db1": GROWING})
    )
    assert result["told_by"] == "mon2"
    assert [(row["node"], row["state"]) for row in result["resources"]] == [("db1", "runs_out")]
    assert result["resources"][0]["advice"].startswith(
        "use a disk of 1 GB for /; or keep fewer binary logs: databases.main."
    )


def test_one_monitoring_node_is_enough_and_the_other_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    result = forecast(
        monkeypatch, mon1=Outcome(1, "", "its Prometheus does not answer"), mon2=prometheus_response({"db1": FLAT})
    )
    assert result["watchers"] == {"mon1": {"why": "its Prometheus does not answer"}, "mon2": {"why": ""}}
    assert result["resources"][0]["state"] == "steady"


def test_missing_and_invalid_responses_exit_as_unreachable(monkeypatch: pytest.MonkeyPatch) -> None:
    unreachable, invalid = Outcome(255, "", "no route"), Outcome(0, "<html>", "")
    for responses in ({"mon1": unreachable, "mon2": unreachable}, {"mon1": invalid, "mon2": unreachable}):
        with pytest.raises(ClusterError) as raised:
            forecast(monkeypatch, **responses)
        assert raised.value.code == Exit.UNREACHABLE


def test_a_forecast_needs_monitoring() -> None:
    topology = parse("name: s\nprovider: podman\nnetwork: {subnet: 192.0.2.0/24}\nnodes: {a: {}}\n")
    inventory = render(topology, ACCESS)
    with pytest.raises(ClusterError, match="monitoring is not configured") as raised:
        ask.forecast_document(
            SimpleNamespace(topology=topology, inventory=inventory),  # type: ignore[arg-type]
            MONTH,
        )
    assert raised.value.code == Exit.USAGE


def test_removed_and_unselected_nodes_are_omitted(monkeypatch: pytest.MonkeyPatch) -> None:
    response = prometheus_response({"db1": FLAT, "db2": FLAT, "gone": FLAT})
    result = forecast(monkeypatch, mon1=response, mon2=response)
    assert [row["node"] for row in result["resources"]] == ["db1", "db2"]  # removed nodes are not reported
    result = forecast(monkeypatch, "db2", mon1=response, mon2=response)
    assert [row["node"] for row in result["resources"]] == ["db2"]


def test_findings_are_sorted_by_urgency() -> None:
    past = {
        "db1": FLAT,
        "db2": GROWING,
        "db3": [100.0] * TWO_WEEKS,
        "lb1": GROWING[:5],
        "lb2": [40.0] * 40 + [75.0] * 44,
    }
    series = [Series("disk", "bytes", node, "/", 100.0, tuple(values)) for node, values in past.items()]
    rows = build_findings(series, TOPOLOGY, NOW, MONTH)
    assert [(row["node"], row["state"]) for row in rows] == [
        ("db3", "full"),
        ("db2", "runs_out"),
        ("lb2", "unclear"),  # a single jump is not a trend
        ("lb1", "short"),
        ("db1", "steady"),
    ]


@pytest.mark.parametrize(
    ("resource", "node", "needed", "words"),
    [
        (
            "disk",
            "mon1",
            563e9,
            "use a disk of 563 GB for /; or keep fewer backups: backup.keep; or keep fewer logs: logs.keep_size",
        ),
        (
            "disk",
            "my1",
            None,
            "use a larger disk for /; or keep fewer binary logs: databases.books.settings.binlog_expire",
        ),
        ("inodes", "lb1", 5e6, "find directories with many files: du --inodes -x -d 3 /"),
        (
            "memory",
            "db1",
            9e9,
            "use 9 GB of memory; or shrink the buffer pool: databases.main.memory_percent below 40",
        ),
        ("memory", "web1", 9e9, "use 9 GB of memory; or add a node to web.shop.nodes"),
        (
            "connections",
            "rep1",
            312,
            "raise databases.orders.settings.max_connections to 350; or find the clients",
        ),
        ("sessions", "lb2", None, "raise load_balancers.edge.max_connections to 200"),
    ],
)
def test_advice_names_what_to_change(resource: str, node: str, needed: float | None, words: str) -> None:
    series = Series(resource, "", node, "/", 100.0, ())
    assert advice(series, TOPOLOGY, needed).startswith(words)


def render_text(result: dict[str, Any]) -> str:
    console = Console(width=160, record=True, file=open("/dev/null", "w"))  # noqa: PTH123, SIM115
    console.print(forecast_text(result))
    return console.export_text()


def test_the_text_has_dates_and_resources_without_a_forecast(monkeypatch: pytest.MonkeyPatch) -> None:
    response = prometheus_response(
        {"db1": GROWING, "db2": FLAT, "db3": GROWING[:5], "lb1": [40.0] * 40 + [75.0] * 44}
    )
    text = render_text(forecast(monkeypatch, mon1=response, mon2=Outcome(255, "", "no route")))
    assert re.search(
        r"db1 disk /: 73 B of 100 B used, \+2 B per day\n  runs out  2026-12-.*90 %: 2026-12-", text
    ), text
    assert re.search(
        r"lb1 disk / may run out within 30 d \(\d+ % probable\), but the history is too irregular", text
    ), text
    assert "1 resource without forecast: less than 20 h of history is available, and 7 d are needed" in text
    assert "1 resource will not run out within 30 d" in text
    assert "mon2 does not answer: no route" in text


def test_missing_history_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    text = render_text(forecast(monkeypatch, mon1=prometheus_response({}), mon2=prometheus_response({})))
    assert text.strip() == "no monitoring node has any history yet"


@pytest.mark.parametrize(("values", "code"), [(FLAT, 0), (GROWING, 1), (GROWING[:5], 0)])
def test_the_exit_code_is_1_only_if_a_resource_runs_out(
    monkeypatch: pytest.MonkeyPatch, values: list[float], code: int
) -> None:
    monkeypatch.setattr(ask, "datetime", SimpleNamespace(now=lambda _: NOW))
    fake_cluster(monkeypatch, mon1=prometheus_response({"db1": values}), mon2=prometheus_response({"db1": values}))
    invocation = CliRunner().invoke(command, ["-C", "shop", "-o", "json"], obj=Session())
    assert invocation.exit_code == code, invocation.output
    assert json.loads(invocation.stdout)["schema_version"] == 1


@pytest.mark.parametrize("within", ["0d", "91d", "soon"])
def test_an_invalid_period_is_a_usage_error(within: str) -> None:
    invocation = CliRunner().invoke(command, ["-C", "shop", "--within", within], obj=Session())
    assert invocation.exit_code == Exit.USAGE
    assert "--within" in invocation.output


def test_the_reference_page_names_every_field(monkeypatch: pytest.MonkeyPatch) -> None:
    page = (ROOT / "docs/reference/forecast.md").read_text(encoding="utf-8")
    result = forecast(monkeypatch, mon1=prometheus_response({"db1": GROWING}), mon2=prometheus_response({}))
    row = result["resources"][0]
    assert {*result} - {"watchers", "resources"} <= set(re.findall(r"`(\w+)`", page))
    for name in [*row, *row["runs_out"]]:
        assert re.search(rf"[`.]{name}`", page), name
    for state in STATES:
        assert f"`{state}`" in page
