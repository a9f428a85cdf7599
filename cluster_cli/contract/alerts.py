"""Prometheus alerting and recording rules."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.monitoring import Monitoring, Severity

NON_URGENT_FACTOR = 5  # before it fires, a non-urgent alert waits this many times as long as an urgent alert


@dataclass(frozen=True)
class Alert:
    """An alerting rule. Its runbook is in the runbooks.toml of its service's folder.

    Attributes:
        expr: A PromQL expression. Each series in its result is one alert.
        summary: One sentence about the problem. A placeholder `<name>` is replaced by the value of the label
            `name`. The placeholders `<value>` and `<duration>` are replaced by the value of the series.
        seconds: How long a series must be in the result before its alert fires.
    """

    name: str
    expr: str
    severity: Severity
    summary: str
    seconds: int
    labels: dict[str, str] = field(default_factory=dict)

    def as_rule(self) -> dict[str, Any]:
        """Return the rule for a rules file (Prometheus's documentation, "Alerting rules")."""
        return {
            "alert": self.name,
            "expr": self.expr,
            "for": f"{self.seconds}s",
            "labels": {"severity": self.severity, **self.labels},
            "annotations": {"summary": self.summary},
        }


@dataclass(frozen=True)
class RecordingRule:
    """A recording rule, which stores a result so that other rules can use its history."""

    name: str
    expr: str

    def as_rule(self) -> dict[str, Any]:
        """Return the rule for a rules file (Prometheus's documentation, "Recording rules")."""
        return {"record": self.name, "expr": self.expr}


def urgent_seconds(monitoring: Monitoring) -> int:
    """Return how many seconds an urgent problem must last before its alert fires."""
    return -(-monitoring.patience // SECOND)


def rate_window(monitoring: Monitoring) -> str:
    """Return the PromQL time range for computing rates. The range covers at least ten scrapes."""
    return f"{NON_URGENT_FACTOR * urgent_seconds(monitoring)}s"


# Limits an alert to nodes that Prometheus can scrape. A failed node then causes only the alert NodeDown.
ONLY_REACHABLE = "on (instance) max by (instance) (up) == 1"


def absent_expr(metric: str, label: str, names: Iterable[str]) -> str:
    """Return PromQL that checks `metric{label=name}` for each of the names.

    The query has one result for each name whose series is missing, or has a value other than 1.
    """
    return " or ".join(
        f'label_replace(absent({metric}{{{label}="{name}"}} == 1), "{label}", "{name}", "", "")' for name in names
    )


def server_up_expr(balancer: LoadBalancer, backends: Sequence[str]) -> str:
    """Return PromQL that is 1 if all load balancer nodes consider a server up, and otherwise 0.

    base/haproxy.py describes the states of haproxy's servers.
    """
    selector = f'instance=~"{"|".join(balancer.nodes)}",proxy=~"{"|".join(backends)}"'
    if balancer.engine != "haproxy":
        return f"min by (proxy, server) (cluster_backend_server_up{{{selector}}})"
    state = f'max by (instance, proxy, server) (haproxy_server_status{{{selector},state=~"UP|DRAIN"}})'
    return f"min by (proxy, server) ({state})"
