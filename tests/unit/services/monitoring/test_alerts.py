"""Each alert rule has a test case, and belongs to a service in the topology."""

import json
import re

from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.load import parse
from cluster_cli.services.monitoring.alerts import rule_groups
from tests.e2e.support import alert_cases

ROOT = alert_cases.CHECKOUT
ALL_RULES = alert_cases.all_rules()
RULES = [rule for rule in ALL_RULES if "alert" in rule]
SMALL = "name: s\nprovider: podman\nnetwork: {subnet: 192.0.2.0/24}\nnodes: {a: {}}\n"


def alert_names(text: str) -> set[str]:
    return {rule["alert"] for rule in alert_cases.rules(parse(text)) if "alert" in rule}


def test_every_rule_has_a_case_and_every_case_a_rule() -> None:
    assert {rule["alert"] for rule in RULES} == {case.alert for case in alert_cases.CASES}


def test_a_cluster_without_monitoring_has_no_rules() -> None:
    assert rule_groups(cluster_of(parse(SMALL))) == []


def test_missing_services_have_no_alerts() -> None:
    alerts = alert_names(SMALL + "monitoring: {nodes: [a]}\n")
    assert "NodeDown" in alerts
    assert not alerts & {"VirtualIpUnheld", "BackendEmpty", "DatabaseNoWriter", "BackupOld", "AlertmanagersApart"}
    assert not alerts & {
        "DatabaseConnectionsEndSoon",
        "FrontendSessionsEndSoon",
        "ReplicationDrifting",
        "TrafficUnusual",
    }
    assert {"DiskFillsSoon", "InodesFillSoon"} <= alerts


SAME_NAMES = """name: s
provider: podman
network: {subnet: 192.0.2.0/24}
nodes: {lb1: {}, lb2: {}, lb3: {}, a: {}}
load_balancers:
  public: {nodes: [lb1, lb2], frontends: {web: {bind: 80, backend: web}}, backends: {web: {nodes: [a], port: 80}}}
  internal: {nodes: [lb3], frontends: {web: {bind: 80, backend: web}}, backends: {web: {nodes: [a], port: 80}}}
monitoring: {nodes: [a]}
"""


def test_backends_with_the_same_name_have_separate_alerts() -> None:
    """If two load balancers have a backend with the same name, the alerts evaluate each backend separately.

    Otherwise, a working backend would hide that the other backend has no server.
    """
    rules = {rule["alert"]: rule for rule in alert_cases.rules(parse(SAME_NAMES)) if "alert" in rule}
    for name in ("BackendEmpty", "BackendDegraded", "ErrorsServed", "AnswersSlow"):
        assert "by (balancer, proxy" in rules[name]["expr"]
        assert '"balancer", "public", "instance", "lb1|lb2"' in rules[name]["expr"]
        assert "backend <proxy> of <balancer>" in rules[name]["annotations"]["summary"]


def test_backups_of_files_have_alerts_without_databases() -> None:
    text = SMALL.replace("{a: {}}", "{a: {}, b: {}}") + "monitoring: {nodes: [a]}\n"
    text += "backup: {nodes: [a], files: {site: {nodes: [b], paths: [/srv/www]}}}\n"
    assert all(rule["expr"] for rule in alert_cases.rules(parse(text)))
    assert {"FilesOld", "FilesMissing", "OwnFilesMissing", "BackupOld", "ProofMissing"} <= alert_names(text)
    assert not alert_names(text) & {"CopyMissing", "BinlogsMissing"}


def test_recording_rules_precede_their_use() -> None:
    recorded = {rule["record"] for rule in ALL_RULES if "record" in rule}
    defined: set[str] = set()
    for rule in ALL_RULES:
        used = set(re.findall(r"proxy:\w+:\w+|cluster_cache_\w+", rule["expr"]))
        assert used <= defined, rule
        defined |= {rule["record"]} & recorded if "record" in rule else set()
    assert len(recorded) == 23


def test_warnings_use_the_configured_forecast() -> None:
    rules = alert_cases.rules(parse(SMALL + "monitoring: {nodes: [a], thresholds: {ahead: 48h}}\n"))
    rule = next(rule for rule in rules if rule["alert"] == "DiskFillsSoon")
    assert "[43200s], 172800) < 0" in rule["expr"]
    assert rule["annotations"]["summary"] == "<mountpoint> on <instance> will be full in 48 h at the current rate"


def test_ansible_finds_nothing_to_template() -> None:
    assert "{{" not in json.dumps(rule_groups(cluster_of(alert_cases.topology())))
    assert "{%" not in json.dumps(rule_groups(cluster_of(alert_cases.topology())))


def test_urgent_alerts_fire_sooner() -> None:
    by_name = {rule["alert"]: rule["for"] for rule in RULES}
    assert (by_name["NodeDown"], by_name["DiskFilling"]) == ("30s", "150s")


def test_each_site_may_lag_by_its_own_limit() -> None:
    text = (ROOT / "tests/golden/inventories/two-sites.yml").read_text(encoding="utf-8")
    text = text.replace("    through: east\n", "    through: east\n    max_lag: 5m\n")
    text = text.replace("    through: west\n", "    through: west\n    max_lag: 20s\n")
    rules = alert_cases.rules(parse(text + "monitoring: {nodes: [witness1]}\n"))
    (expr,) = (rule["expr"] for rule in rules if rule.get("alert") == "SiteLagging")
    assert '{database="main",group="main"}) > 300' in expr
    assert '{database="main",group!="main"}) > 20' in expr
