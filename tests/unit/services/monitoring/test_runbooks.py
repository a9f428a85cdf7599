"""Each alert says what it means, what to check and what to do, and links to a page that says the same."""

import re
from typing import Any

import pytest

from cluster_cli.commands.reference import ALERTS_PAGE
from cluster_cli.commands.reference_alerts import alerts_page
from cluster_cli.commands.show.alerts import alert_lines
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.services.monitoring.firing_alerts import alert_row
from cluster_cli.services.monitoring.runbooks import plain_runbooks, runbooks_by_topic
from cluster_cli.services.monitoring.variables import prometheus_vars
from tests.e2e.support import alert_cases
from tests.unit.commands.test_commands_in_messages import problems

TOPOLOGY = """name: s
network: {subnet: 192.0.2.0/24}
nodes: {a: {address: 192.0.2.11}, b: {address: 192.0.2.12}}
monitoring:
  receivers: none
  nodes: [a, b]
"""


def annotations(text: str, node: str) -> dict[str, Any]:
    """Return the annotations of the alert NodeDown on a monitoring node."""
    groups = prometheus_vars(cluster_of(parse(text)), node)["prometheus_groups"]
    return next(rule for group in groups for rule in group["rules"] if rule.get("alert") == "NodeDown")[
        "annotations"
    ]


def test_every_alert_has_one_runbook_and_every_runbook_an_alert() -> None:
    names = [name for runbooks in runbooks_by_topic().values() for name in runbooks]
    assert sorted(names) == sorted({rule["alert"] for rule in alert_cases.all_rules() if "alert" in rule})


@pytest.mark.parametrize("alert", plain_runbooks())
def test_a_runbook_has_three_parts_in_plain_sentences(alert: str) -> None:
    runbook = plain_runbooks()[alert]
    assert list(runbook) == ["meaning", "check", "action"]
    for text in runbook.values():
        assert text.endswith(".")
        assert not re.search(r"[][<>{}\n]|docs/how-to/#", text)


def test_the_commands_in_runbooks_can_be_run() -> None:
    assert list(problems(*(text for runbook in plain_runbooks().values() for text in runbook.values()))) == []


def test_the_page_of_alerts_is_up_to_date() -> None:
    assert ALERTS_PAGE.read_text(encoding="utf-8") == alerts_page(), "run: make docs"


def test_each_node_links_to_its_own_page() -> None:
    assert annotations(TOPOLOGY, "a")["runbook"] == "https://192.0.2.11:9090/consoles/runbooks.html#nodedown"
    assert annotations(TOPOLOGY, "b")["runbook"] == "https://192.0.2.12:9090/consoles/runbooks.html#nodedown"


def test_the_link_can_lead_to_the_users_copy() -> None:
    text = f"{TOPOLOGY}  runbooks: https://wiki.example.com/view?page=alerts\n"
    assert annotations(text, "a")["runbook"] == "https://wiki.example.com/view?page=alerts#nodedown"


@pytest.mark.parametrize("url", ["wiki/alerts", "https://example.com/a#b", "https://example.com/<instance>"])
def test_a_url_that_would_give_broken_links_is_refused(url: str) -> None:
    with pytest.raises(TopologyError, match=r"monitoring\.runbooks"):
        parse(f'{TOPOLOGY}  runbooks: "{url}"\n')


def test_the_terminal_shows_the_steps_and_the_link() -> None:
    sent = annotations(TOPOLOGY, "a")
    alert = {"labels": {}, "annotations": sent, "status": {"state": "active"}, "startsAt": "2027-01-01T00:00:00Z"}
    lines = [line.plain.strip() for line in alert_lines(alert_row(alert))]
    assert lines[2:] == [f"check: {sent['check']}", f"do: {sent['action']}", sent["runbook"]]
