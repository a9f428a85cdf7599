"""Tests of Prometheus: targets, rules, Alertmanagers, the status page and the runbooks."""

import json
import re
import ssl
import urllib.request
from pathlib import Path

import metrics_client
import pytest
import sandbox
import units
import yaml

from cluster_cli.nodes.collect import Program

PATHS = ("/api/v1/targets?state=active", "/api/v1/rules", "/api/v1/alertmanagers")
OWN_RULES = "/etc/prometheus/own-rules/"
PAGE, RUNBOOKS = "/consoles/index.html", "/consoles/runbooks.html"
# Repeats the requests until all targets have responded, for up to 20 seconds. Prometheus needs five seconds after
# a start or a reload to load its targets.
POLL_API = f"""{metrics_client.CLIENT}
import json, re, time
YET = r'"activeTargets":\\[\\]|"activeAlertmanagers":\\[\\]'
for _ in range(20):
    found = [get(path, True) for path in sys.argv[3:]]
    targets = json.loads(found[0])["data"]["activeTargets"] if found[0].startswith("{{") else []
    states = [row["health"] for row in targets if row["scrapePool"] not in OWN or row["health"] != "down"]
    labels = {{tuple(sorted(row["labels"].items())) for row in targets}}
    if labels == set(EXPECTED) and set(states) <= {{"up"}} and not re.search(YET, "".join(found)):
        break
    time.sleep(1)
print(*found, sep="\\n")
"""
COLLECT = {
    "sandbox": sandbox.question("prometheus"),
    "service": units.state("prometheus"),
    "config": "promtool check config /etc/prometheus/prometheus.yml",
    "answers": lambda node: Program(
        f"OWN = {own_jobs(node)!r}\nEXPECTED = {sorted(expected_targets(node))!r}\n{POLL_API}",
        metrics_client.arguments(node, "prometheus", *PATHS),
    ),
    "page": metrics_client.question("prometheus", PAGE),
    "runbooks": metrics_client.question("prometheus", RUNBOOKS),
    "memory": "grep VmRSS /proc/$(systemctl show -P MainPID prometheus)/status",
}
MAX_MEGABYTES = 300
LONGEST_AWAITED_INTERVAL = 15  # seconds; with a longer scrape interval, POLL_API can end before the first scrape


def own_jobs(node):
    """Return the names of the jobs that scrape the user's programs."""
    return [str(job["name"]) for job in node.vars["prometheus_jobs"] if job.get("own")]


def expected_targets(node):
    """Return the labels of each target, as sorted pairs. Prometheus drops labels that are empty."""
    rows = (
        {"job": job["name"], **row["labels"]} for job in node.vars["prometheus_jobs"] for row in job["targets"]
    )
    return {tuple(sorted((name, value) for name, value in labels.items() if value)) for labels in rows}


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
    assert set(by_labels) == expected_targets(node)
    by_labels = {key: row for key, row in by_labels.items() if row["scrapePool"] not in own_jobs(node)}
    down = {key: row["lastError"] for key, row in by_labels.items() if row["health"] == "down"}
    assert not down
    pending = [key for key, row in by_labels.items() if row["health"] != "up"]
    if pending and (interval := node.vars["prometheus_interval_seconds"]) > LONGEST_AWAITED_INTERVAL:
        pytest.skip(f"Prometheus has not scraped {len(pending)} targets yet; verify again in {interval} s")
    assert not pending


def test_own_targets_answer(node, observed):
    """Skip if one of the user's programs does not answer, because it may be installed after the cluster."""
    silent = [
        f"{row['scrapePool']} on {row['labels']['instance']} ({row['lastError'] or 'not scraped yet'})"
        for row in api_results(observed)[0]["activeTargets"]
        if row["scrapePool"] in own_jobs(node) and row["health"] != "up"
    ]
    if silent:
        pytest.skip(f"Prometheus gets no metrics from {'; '.join(silent)}")


def loaded_rules(observed, *, own):
    """Return the rules from the user's files, or those of the cluster."""
    groups = api_results(observed)[1]["groups"]
    return [rule for group in groups if group["file"].startswith(OWN_RULES) == own for rule in group["rules"]]


def test_own_rules_are_loaded(node, observed):
    texts = (Path(file["source"]).read_text("utf-8-sig") for file in node.vars.get("prometheus_rule_files", ()))
    documents = (document or {} for text in texts for document in yaml.safe_load_all(text))
    groups = (group for document in documents for group in document.get("groups") or ())
    rules = loaded_rules(observed, own=True)
    assert len(rules) == sum(len(group.get("rules") or ()) for group in groups)
    assert {rule["name"]: rule.get("lastError") for rule in rules if rule["health"] == "err"} == {}


def test_all_rules_are_loaded(node, observed):
    rules = loaded_rules(observed, own=False)
    assert sorted(rule["name"] for rule in rules) == sorted(
        rule.get("alert") or rule["record"] for group in node.vars["prometheus_groups"] for rule in group["rules"]
    )
    assert {rule["name"]: rule.get("lastError") for rule in rules if rule["health"] == "err"} == {}


def test_alert_summaries_have_their_labels(observed):
    rules = loaded_rules(observed, own=False)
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


def test_runbook_links_open(node, observed):
    """Each loaded alert links to a section of the node's page. A link to the user's own copy is not followed."""
    page = "\n".join(metrics_client.lines(observed["runbooks"]))
    server = f"https://{node.vars['prometheus_address']}:{node.vars['prometheus_port']}"
    annotations = (rule.get("annotations", {}) for rule in loaded_rules(observed, own=False))
    links = [row["runbook"] for row in annotations if {"runbook", "action"} <= row.keys()]
    for link in links:
        url, _, section = link.partition("#")
        assert url == server + RUNBOOKS or not url.startswith(server)
        assert f'<section id="{section}">' in page, link


def test_memory_use_is_low(observed):
    assert int(observed["memory"].stdout.split()[1]) < MAX_MEGABYTES * 1024


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 2.9)
