"""Attach a runbook to each alert: what the alert means, what to check, and what to do.

The texts travel in the alert's annotations, so a notification is useful even to somebody who cannot reach the
cluster's network. The role `prometheus` serves them as a page, and `make docs` writes docs/how-to/alerts.md.

A service has its texts in the runbooks.toml of its folder, in tables named `[Topic.Alert]`. A text may have
`code`, and links relative to docs/how-to. It must not have angle brackets or braces, which the role would read as
placeholders. It is also read alone in a notification, so it must not refer to another text.
"""

import re
import tomllib
from collections.abc import Iterable
from functools import cache
from typing import Any

from cluster_cli.base.paths import PACKAGE
from cluster_cli.topology.addresses import traffic_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import PROMETHEUS_PORT

PATH = "/consoles/runbooks.html"
MARKDOWN_LINK = re.compile(r"\[([^]]+)\]\(([^)]+)\)")
Runbook = dict[str, str]  # the texts `meaning`, `check` and `action`
Rule = dict[str, Any]


@cache
def runbooks_by_topic() -> dict[str, dict[str, Runbook]]:
    """Return the runbooks in Markdown, by topic and by the name of the alert."""
    topics: dict[str, dict[str, Runbook]] = {}
    for path in sorted(PACKAGE.glob("services/*/runbooks.toml")):
        for topic, runbooks in tomllib.loads(path.read_text(encoding="utf-8")).items():
            topics.setdefault(topic, {}).update(runbooks)
    return topics


@cache
def plain_runbooks() -> dict[str, Runbook]:
    """Return the runbooks by the name of the alert. Each text is one line, in which a link names its page."""
    return {
        alert: {
            part: MARKDOWN_LINK.sub(r"\1 (docs/how-to/\2)", " ".join(text.split())) for part, text in row.items()
        }
        for runbooks in runbooks_by_topic().values()
        for alert, row in runbooks.items()
    }


def runbooks_url(topology: Topology, node: str) -> str:
    """Return the URL of the page of runbooks, for the alerts that a monitoring node sends.

    By default, each node links to its own page: a node that has just sent an alert is most likely up.
    """
    own_url = topology.monitoring and topology.monitoring.runbooks
    return own_url or f"https://{traffic_addresses(topology, 'management')[node]}:{PROMETHEUS_PORT}{PATH}"


def with_runbooks(groups: Iterable[dict[str, Any]], url: str) -> list[dict[str, Any]]:
    """Return groups of rules in which each alert has its runbook, and a link to its section of the page `url`."""
    return [group | {"rules": [with_runbook(rule, url) for rule in group["rules"]]} for group in groups]


def with_runbook(rule: Rule, url: str) -> Rule:
    """Return a rule with the annotations of its runbook. A rule without a runbook is returned unchanged."""
    if not (runbook := plain_runbooks().get(rule.get("alert", ""))):
        return rule
    return rule | {"annotations": {**rule["annotations"], **runbook, "runbook": f"{url}#{rule['alert'].lower()}"}}
