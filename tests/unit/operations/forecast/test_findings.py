"""Queries to Prometheus for forecasts, and the findings from its answers."""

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
from cluster_cli.commands.main import Session
from cluster_cli.commands.show.forecast import forecast_text
from cluster_cli.contract.connection import Access
from cluster_cli.nodes import monitoring
from cluster_cli.operations.forecast import ask
from cluster_cli.operations.forecast.advice import advice
from cluster_cli.operations.forecast.findings import STATES, findings
from cluster_cli.operations.forecast.history import (
    BLOCK,
    BLOCKS_A_DAY,
    LOOK_BACK,
    RESOURCES,
    Series,
    blocks,
    paths,
    read,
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
TWO_WEEKS = 14 * BLOCKS_A_DAY


def answer(rows: dict[str, list[float]], limit: float = 100.0) -> Outcome:
    """Return a Prometheus response that has only one disk per node. `rows` has its usage, oldest value first."""
    used, limits = [], []
    for node, values in rows.items():
        labels = {"instance": node, "mountpoint": "/"}
        first = SECONDS - (len(values) - 1) * BLOCK
        used.append(
            {"metric": labels, "values": [[first + at * BLOCK, str(each)] for at, each in enumerate(values)]}
        )
        limits.append({"metric": labels, "value": [SECONDS, str(limit)]})
    results = [used, limits] + [[] for _ in range(2 * len(RESOURCES) - 2)]
    return Outcome(0, "".join(json.dumps({"data": {"result": each}}) + "\n" for each in results), "")


GROWING = [40 + 0.4 * block for block in range(TWO_WEEKS)]
FLAT = [40.0] * TWO_WEEKS


def cluster(monkeypatch: pytest.MonkeyPatch, **answers: Outcome) -> Workspace:
    """Return a cluster whose monitoring nodes give these answers."""
    monkeypatch.setattr(
        monitoring,
        "collect_all",
        lambda work, **_: {host.name: dict.fromkeys(asked, answers[host.name]) for host, asked in work},
    )
    known = SimpleNamespace(topology=TOPOLOGY, inventory=INVENTORY, host=INVENTORY.host)
    monkeypatch.setattr(Workspace, "open", lambda _: known)
    return known  # type: ignore[return-value]


def document(monkeypatch: pytest.MonkeyPatch, *nodes: str, **answers: Outcome) -> dict[str, Any]:
    return ask.forecast_document(cluster(monkeypatch, **answers), MONTH, nodes, lambda: NOW)


def test_the_queries_have_one_value_per_block_until_now() -> None:
    found = [parse_qs(urlsplit(path).query) for path in paths(SECONDS)]
    assert len(found) == 2 * len(RESOURCES)
    for past, limit in zip(found[::2], found[1::2], strict=True):
        assert (int(past["end"][0]), int(past["step"][0])) == (SECONDS, BLOCK)
        assert int(past["start"][0]) == SECONDS - (LOOK_BACK - 1) * BLOCK
        assert limit["query"][0].startswith("last_over_time(")


def test_missing_blocks_are_none() -> None:
    values = [(SECONDS - 3 * BLOCK, "7"), (SECONDS - BLOCK, "8.5")]
    assert blocks(values, SECONDS) == (7.0, None, 8.5, None)
    assert blocks([], SECONDS) == ()


def test_resources_without_a_limit_are_ignored() -> None:
    assert [series.used for series in read(answer({"db1": FLAT}).stdout, SECONDS)] == [tuple(FLAT)]
    assert read(answer({"db1": FLAT}, limit=0).stdout, SECONDS) == []


def test_the_longest_history_is_used(monkeypatch: pytest.MonkeyPatch) -> None:
    found = document(monkeypatch, mon1=answer({"db1": GROWING[-3:]}), mon2=answer({"db1": GROWING}))
    assert found["told_by"] == "mon2"
    assert [(row["node"], row["state"]) for row in found["resources"]] == [("db1", "runs_out")]
    assert found["resources"][0]["advice"].startswith(
        "a disk of 1 GB for /; or fewer binary logs: databases.main."
    )


def test_one_monitoring_node_is_enough_and_the_other_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    found = document(
        monkeypatch, mon1=Outcome(1, "", "its Prometheus does not answer"), mon2=answer({"db1": FLAT})
    )
    assert found["watchers"] == {"mon1": {"why": "its Prometheus does not answer"}, "mon2": {"why": ""}}
    assert found["resources"][0]["state"] == "steady"


def test_missing_and_invalid_answers_exit_as_unreachable(monkeypatch: pytest.MonkeyPatch) -> None:
    lost, nonsense = Outcome(255, "", "no route"), Outcome(0, "<html>", "")
    for answers in ({"mon1": lost, "mon2": lost}, {"mon1": nonsense, "mon2": lost}):
        with pytest.raises(ClusterError) as raised:
            document(monkeypatch, **answers)
        assert raised.value.code == Exit.UNREACHABLE


def test_a_forecast_needs_monitoring() -> None:
    topology = parse("name: s\nprovider: podman\nnetwork: {subnet: 192.0.2.0/24}\nnodes: {a: {}}\n")
    inventory = render(topology, ACCESS)
    with pytest.raises(ClusterError, match="monitoring is not configured") as raised:
        ask.forecast_document(SimpleNamespace(topology=topology, inventory=inventory), MONTH)  # type: ignore[arg-type]
    assert raised.value.code == Exit.USAGE


def test_removed_and_unselected_nodes_are_left_out(monkeypatch: pytest.MonkeyPatch) -> None:
    both = answer({"db1": FLAT, "db2": FLAT, "gone": FLAT})
    found = document(monkeypatch, mon1=both, mon2=both)
    assert [row["node"] for row in found["resources"]] == ["db1", "db2"]  # removed nodes are not reported
    found = document(monkeypatch, "db2", mon1=both, mon2=both)
    assert [row["node"] for row in found["resources"]] == ["db2"]


def test_findings_are_sorted_by_urgency() -> None:
    past = {
        "db1": FLAT,
        "db2": GROWING,
        "db3": [100.0] * TWO_WEEKS,
        "lb1": GROWING[:5],
        "lb2": [40.0] * 40 + [75.0] * 44,
    }
    series = [Series("disk", "bytes", node, "/", 100.0, tuple(values)) for node, values in past.items()]
    found = findings(series, TOPOLOGY, NOW, MONTH)
    assert [(row["node"], row["state"]) for row in found] == [
        ("db3", "full"),
        ("db2", "runs_out"),
        ("lb2", "unclear"),  # a single jump is no trend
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
            "a disk of 563 GB for /; or fewer backups: backup.keep; or fewer logs: logs.keep_size",
        ),
        ("disk", "my1", None, "a larger disk for /; or fewer binary logs: databases.books.settings.binlog_expire"),
        ("inodes", "lb1", 5e6, "find directories with many files: du --inodes -x -d 3 /"),
        (
            "memory",
            "db1",
            9e9,
            "9 GB of memory; or a smaller buffer pool: databases.main.memory_percent below 40",
        ),
        ("memory", "web1", 9e9, "9 GB of memory; or one more node in web.shop.nodes"),
        (
            "connections",
            "rep1",
            312,
            "databases.orders.settings.max_connections: 350; or find the clients",
        ),
        ("sessions", "lb2", None, "load_balancers.edge.max_connections: 200"),
    ],
)
def test_advice_names_what_to_change(resource: str, node: str, needed: float | None, words: str) -> None:
    series = Series(resource, "", node, "/", 100.0, ())
    assert advice(series, TOPOLOGY, needed).startswith(words)


def shown(found: dict[str, Any]) -> str:
    console = Console(width=160, record=True, file=open("/dev/null", "w"))  # noqa: PTH123, SIM115
    console.print(forecast_text(found))
    return console.export_text()


def test_the_text_has_dates_and_resources_without_a_forecast(monkeypatch: pytest.MonkeyPatch) -> None:
    response = answer({"db1": GROWING, "db2": FLAT, "db3": GROWING[:5], "lb1": [40.0] * 40 + [75.0] * 44})
    text = shown(document(monkeypatch, mon1=response, mon2=Outcome(255, "", "no route")))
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
    text = shown(document(monkeypatch, mon1=answer({}), mon2=answer({})))
    assert text.strip() == "no monitoring node has any history yet"


@pytest.mark.parametrize(("values", "code"), [(FLAT, 0), (GROWING, 1), (GROWING[:5], 0)])
def test_exit_codes(monkeypatch: pytest.MonkeyPatch, values: list[float], code: int) -> None:
    monkeypatch.setattr(ask, "datetime", SimpleNamespace(now=lambda _: NOW))
    cluster(monkeypatch, mon1=answer({"db1": values}), mon2=answer({"db1": values}))
    done = CliRunner().invoke(command, ["-C", "shop", "-o", "json"], obj=Session())
    assert done.exit_code == code, done.output
    assert json.loads(done.stdout)["schema_version"] == 1


@pytest.mark.parametrize("within", ["0d", "91d", "soon"])
def test_an_invalid_period_is_a_usage_error(within: str) -> None:
    done = CliRunner().invoke(command, ["-C", "shop", "--within", within], obj=Session())
    assert done.exit_code == Exit.USAGE
    assert "--within" in done.output


def test_the_reference_page_names_every_field(monkeypatch: pytest.MonkeyPatch) -> None:
    page = (ROOT / "docs/reference/forecast.md").read_text(encoding="utf-8")
    found = document(monkeypatch, mon1=answer({"db1": GROWING}), mon2=answer({}))
    row = found["resources"][0]
    assert {*found} - {"watchers", "resources"} <= set(re.findall(r"`(\w+)`", page))
    for name in [*row, *row["runs_out"]]:
        assert re.search(rf"[`.]{name}`", page), name
    for state in STATES:
        assert f"`{state}`" in page
