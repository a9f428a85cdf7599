"""The status of Zabbix, its hosts, and how `cluster alerts` joins its problems with Prometheus's alerts."""

import json
import re
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.status import QueryResults
from cluster_cli.control.zabbix.api import alert_row, unreachable
from cluster_cli.operations import alerts
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.load import parse
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.zabbix import hosts, status
from tests.paths import ROOT

TEXT = (ROOT / "tests/golden/inventories/zabbix.yml").read_text()
TOPOLOGY = parse(TEXT)
FAILED, UNREACHED = Outcome(1, "", "no database"), Outcome(255, "", "timeout")
PROBLEM = {"host": "h", "name": "down", "severity": "high", "clock": 0, "suppressed": False, "page": "p"}


def reply(**servers: str) -> Outcome:
    return Outcome(0, json.dumps({"servers": servers}), "")


@pytest.mark.parametrize(
    ("first", "second", "expected"),
    [
        (reply(zbx1="active", zbx2="standby"), reply(zbx1="active", zbx2="standby"), []),
        (UNREACHED, reply(zbx1="unavailable", zbx2="active"), []),
        (UNREACHED, reply(zbx1="unavailable", zbx2="standby"), ["no server of Zabbix is active"]),
        (
            reply(zbx1="active"),
            FAILED,
            ["zbx2: Zabbix's front end fails", "zbx2: Zabbix's server is not registered"],
        ),
        (UNREACHED, UNREACHED, ["unknown whether Zabbix collects values, because zbx1, zbx2 could not be asked"]),
    ],
)
def test_the_problems_of_the_status(first: Outcome, second: Outcome, expected: list[str]) -> None:
    outcomes = {"zbx1": {"zabbix": first}, "zbx2": {"zabbix": second}}
    document: Any = {"zabbix": status.describe(QueryResults(TOPOLOGY, (), outcomes, datetime.now(UTC)))}
    assert [problem.text for problem in status.problems(TOPOLOGY, document)] == expected


def test_a_host_watches_the_units_of_its_own_node() -> None:
    macros = {row["host"]: row["macros"] for row in hosts.wanted_hosts(cluster_of(TOPOLOGY))}
    pattern = macros["web1.watch.internal"]["SYSTEMD.NAME.SERVICE.MATCHES"]
    units = ("nginx", "garb", "prometheus", "mariadb", "zabbix-server", "user-nginx")
    assert [unit for unit in units if re.search(pattern, f"{unit}.service")] == ["nginx", "garb", "prometheus"]


def test_a_problem_becomes_an_alert() -> None:
    row = alert_row(PROBLEM | {"suppressed": True}, "web1", "https://example.com/zabbix/api_jsonrpc.php")
    assert (row["severity"], row["state"], row["summary"]) == ("critical", "silenced", "web1: down")
    assert row["runbook"] == "https://example.com/zabbix/p"


def test_alerts_are_listed_while_one_source_answers(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    def silent(_: Workspace) -> None:
        raise unreachable("zbx1", "timeout", "")

    (tmp_path / "topology.yml").write_text(TEXT)
    workspace, row = Workspace.open(tmp_path), alert_row(PROBLEM, "web1", "")
    monkeypatch.setattr(alerts, "prometheus_alerts", lambda _: ({}, [row]))
    monkeypatch.setattr("cluster_cli.control.zabbix.api.zabbix_alerts", silent)
    document = alerts.alerts_document(workspace)
    assert (document["alerts"], document["unknown"]) == ([row], ["zabbix"])
    monkeypatch.setattr(alerts, "prometheus_alerts", silent)
    with pytest.raises(ClusterError) as raised:
        alerts.alerts_document(workspace)
    assert raised.value.code == Exit.UNREACHABLE
