"""Tests of Prometheus: targets, rules, Alertmanagers and the status page."""

import json
import re
import ssl
import urllib.request

import metrics_client
import pytest
import sandbox
import units

from cluster_cli.nodes.collect import Program

PATHS = ("/api/v1/targets?state=active", "/api/v1/rules", "/api/v1/alertmanagers")
PAGE = "/consoles/index.html"
# Repeats the requests until all targets have responded, for up to 20 seconds. Prometheus needs five seconds after
# its start to load its targets.
POLL_API = f"""{metrics_client.CLIENT}
import re, time
YET = r'"health":"(down|unknown)"|"activeTargets":\\[\\]|"activeAlertmanagers":\\[\\]'
for _ in range(20):
    found = [get(path, True) for path in sys.argv[3:]]
    if not re.search(YET, "".join(found)):
        break
    time.sleep(1)
print(*found, sep="\\n")
"""
COLLECT = {
    "sandbox": sandbox.question("prometheus"),
    "service": units.state("prometheus"),
    "config": "promtool check config /etc/prometheus/prometheus.yml",
    "answers": lambda node: Program(POLL_API, metrics_client.arguments(node, "prometheus", *PATHS)),
    "page": metrics_client.question("prometheus", PAGE),
    "memory": "grep VmRSS /proc/$(systemctl show -P MainPID prometheus)/status",
}
MAX_MEGABYTES = 300
LONGEST_AWAITED_INTERVAL = 15  # seconds; with a longer scrape interval, POLL_API can end before the first scrape


def request_without_certificate(node):
    """Send a request from the control machine, without a client certificate. Return the result."""
    context = ssl.create_default_context()
    context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    opener = urllib.request.build_opener(
        urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context)
    )
    try:
        opener.open(f"https://{node.vars['prometheus_address']}:{node.vars['prometheus_port']}/metrics", timeout=3)
        return "answered"
    except OSError:
        return "refused"


ASK = {"stranger": request_without_certificate}


def api_results(observed):
    """Return the targets, the rules and the Alertmanagers of Prometheus."""
    return [json.loads(row)["data"] for row in metrics_client.lines(observed["answers"]) if row]


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_clients_without_a_certificate_are_refused(asked, observed):
    assert metrics_client.anonymous_result(observed["answers"]) == "refused"
    assert asked["stranger"] == "refused"


def test_configuration_is_valid(observed):
    assert observed["config"].rc == 0, observed["config"].stderr


def test_all_targets_answer(node, observed):
    targets = api_results(observed)[0]["activeTargets"]
    by_labels = {tuple(sorted(row["labels"].items())): row for row in targets}
    expected = {
        tuple(sorted({"job": job["name"], **target["labels"]}.items()))
        for job in node.vars["prometheus_jobs"]
        for target in job["targets"]
    }
    assert set(by_labels) == expected
    down = {key: row["lastError"] for key, row in by_labels.items() if row["health"] == "down"}
    assert not down
    pending = [key for key, row in by_labels.items() if row["health"] != "up"]
    if pending and (interval := node.vars["prometheus_interval_seconds"]) > LONGEST_AWAITED_INTERVAL:
        pytest.skip(f"Prometheus has not scraped {len(pending)} targets yet; verify again in {interval} s")
    assert not pending


def test_all_rules_are_loaded(node, observed):
    rules = [rule for group in api_results(observed)[1]["groups"] for rule in group["rules"]]
    assert sorted(rule["name"] for rule in rules) == sorted(
        rule.get("alert") or rule["record"] for group in node.vars["prometheus_groups"] for rule in group["rules"]
    )
    assert {rule["name"]: rule.get("lastError") for rule in rules if rule["health"] == "err"} == {}


def test_alert_summaries_have_their_labels(observed):
    rules = [rule for group in api_results(observed)[1]["groups"] for rule in group["rules"]]
    summaries = [rule["annotations"]["summary"] for rule in rules if rule["type"] == "alerting"]
    assert any("{{ $labels.instance }}" in text for text in summaries)
    assert [text for text in summaries if "<" in text] == []


def test_all_alertmanagers_are_known(node, observed):
    active = {row["url"].split("/")[2] for row in api_results(observed)[2]["activeAlertmanagers"]}
    assert active == set(node.vars["prometheus_alertmanagers"])


def test_status_page_shows_all_nodes(node, observed):
    page = "\n".join(metrics_client.lines(observed["page"]))
    expected = re.findall(r'data-node="[^"]+"', node.vars["prometheus_page"])
    assert expected
    assert [attribute for attribute in expected if attribute not in page] == []
    assert "{{" not in page
    assert "[[" not in page


def test_memory_use_is_low(observed):
    assert int(observed["memory"].stdout.split()[1]) < MAX_MEGABYTES * 1024


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 2.9)
