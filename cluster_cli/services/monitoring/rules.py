"""Validate the topology's `monitoring` section: the alert receivers, the timing and Grafana's repository."""

from collections.abc import Iterator
from typing import get_args

from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Receiver, Severity
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean


def receivers(topology: Topology) -> Iterator[tuple[FieldPath, Receiver]]:
    """Yield every receiver with its path."""
    for name, receiver in topology.monitoring.receivers.items() if topology.monitoring else ():
        yield ("monitoring", "receivers", name), receiver


def receivers_have_one_kind(topology: Topology) -> Iterator[Problem]:
    """Report receivers that do not set exactly one of `webhook` and `email`."""
    for path, receiver in receivers(topology):
        if (receiver.webhook is None) == (receiver.email is None):
            message = "has both a webhook and email" if receiver.webhook else "has neither a webhook nor email"
            yield Problem(path, message, "set either `webhook` or `email`")


def webhooks_have_one_url(topology: Topology) -> Iterator[Problem]:
    """Report webhooks that do not set exactly one of `url` and `url_secret`."""
    for path, receiver in receivers(topology):
        hook = receiver.webhook
        if hook and (hook.url is None) == (hook.url_secret is None):
            message = "has two URLs" if hook.url else "has no URL"
            yield Problem((*path, "webhook"), message, "set either `url` or `url_secret`")


def email_credentials_are_safe(topology: Topology) -> Iterator[Problem]:
    """Report email receivers that have incomplete credentials, or that would send a password without TLS."""
    for path, receiver in receivers(topology):
        email = receiver.email
        if email and (email.user is None) != (email.password is None):
            missing = "user" if email.password else "password"
            yield Problem((*path, "email"), f"has no {missing}", f"add `{missing}`, or omit both")
        elif email and email.password and not email.tls:
            message = "the password would be sent in plain text"
            yield Problem((*path, "email", "tls"), message, "remove `tls: false`")


def every_severity_has_a_receiver(topology: Topology) -> Iterator[Problem]:
    """Report each alert severity that is sent to no receiver, unless there are no receivers at all."""
    received = [severity for _, receiver in receivers(topology) for severity in receiver.severities]
    for severity in get_args(Severity) if received else ():
        if severity not in received:
            message = f"no receiver gets {severity} alerts"
            yield Problem(("monitoring", "receivers"), message, f"add `{severity}` to a receiver's `severities`")


def patience_covers_two_scrapes(topology: Topology) -> Iterator[Problem]:
    """Report a `patience` (the delay before an alert fires) so short that one lost packet can cause an alert."""
    monitoring = topology.monitoring
    if monitoring and monitoring.patience < 2 * monitoring.interval:
        message = "a single failed scrape would cause an alert"
        yield Problem(("monitoring", "patience"), message, "set it to at least twice `interval`")


def grafana_repository_exists(topology: Topology) -> Iterator[Problem]:
    """Report a package repository for Grafana that is not in the topology, or that has the field `nodes`."""
    grafana, repositories = topology.monitoring and topology.monitoring.grafana, topology.system.repositories
    if not grafana or not grafana.repository:
        return
    path = ("monitoring", "grafana", "repository")
    if grafana.repository not in repositories:
        message = f'there is no repository "{grafana.repository}"'
        yield Problem(
            path, message, did_you_mean(grafana.repository, repositories) or "add it to `system.repositories`"
        )
    elif repositories[grafana.repository].nodes is not None:
        message = "Grafana's repository cannot set `nodes`, because it is used on the nodes that serve Grafana"
        hint = "remove `nodes`, or omit `monitoring.grafana.repository` to install Grafana from any repository"
        yield Problem(("system", "repositories", grafana.repository, "nodes"), message, hint)


RULES = (
    receivers_have_one_kind,
    webhooks_have_one_url,
    email_credentials_are_safe,
    every_severity_has_a_receiver,
    patience_covers_two_scrapes,
    grafana_repository_exists,
)
