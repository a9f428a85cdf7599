"""Rules on monitoring: valid receivers for all alerts, and intervals that avoid false alerts."""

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
            what = "is a webhook and a mailbox" if receiver.webhook else "is neither a webhook nor a mailbox"
            yield Problem(path, what, "set either `webhook` or `email`")


def webhooks_have_one_url(topology: Topology) -> Iterator[Problem]:
    """Report webhooks without a URL, or with two."""
    for path, receiver in receivers(topology):
        hook = receiver.webhook
        if hook and (hook.url is None) == (hook.url_secret is None):
            what = "has two addresses" if hook.url else "has no address"
            yield Problem((*path, "webhook"), what, "set either `url` or `url_secret`")


def mailbox_logins_are_safe(topology: Topology) -> Iterator[Problem]:
    """Report mailboxes that have an incomplete login, or that would send a password without TLS."""
    for path, receiver in receivers(topology):
        email = receiver.email
        if email and (email.user is None) != (email.password is None):
            lacking = "user" if email.password else "password"
            yield Problem((*path, "email"), f"has no {lacking}", f"add `{lacking}`, or omit both")
        elif email and email.password and not email.tls:
            what = "the password would be sent in plain text"
            yield Problem((*path, "email", "tls"), what, "remove `tls: false`")


def every_severity_has_a_receiver(topology: Topology) -> Iterator[Problem]:
    """Report severities that no receiver gets, if there are receivers."""
    received = [severity for _, receiver in receivers(topology) for severity in receiver.severities]
    for severity in get_args(Severity) if received else ():
        if severity not in received:
            what = f"no receiver gets alerts that are {severity}"
            yield Problem(("monitoring", "receivers"), what, "add it to the `severities` of a receiver")


def patience_covers_two_measurements(topology: Topology) -> Iterator[Problem]:
    """Report a `patience` that is so short that a single lost packet can cause an alert."""
    monitoring = topology.monitoring
    if monitoring and monitoring.patience < 2 * monitoring.interval:
        what = "a single failed measurement would cause an alert"
        yield Problem(("monitoring", "patience"), what, "set it to at least twice the interval")


def grafana_repository_exists(topology: Topology) -> Iterator[Problem]:
    """Report an unknown repository for Grafana, and a repository for Grafana that sets `nodes`."""
    grafana, repositories = topology.monitoring and topology.monitoring.grafana, topology.system.repositories
    if not grafana or not grafana.repository:
        return
    path = ("monitoring", "grafana", "repository")
    if grafana.repository not in repositories:
        what = f'there is no repository "{grafana.repository}"'
        yield Problem(
            path, what, did_you_mean(grafana.repository, repositories) or "add it to `system.repositories`"
        )
    elif repositories[grafana.repository].nodes is not None:
        what = "this repository is for Grafana, so it is used on the nodes that serve Grafana"
        hint = "remove it, or omit `monitoring.grafana.repository` to use all repositories for Grafana"
        yield Problem(("system", "repositories", grafana.repository, "nodes"), what, hint)


RULES = (
    receivers_have_one_kind,
    webhooks_have_one_url,
    mailbox_logins_are_safe,
    every_severity_has_a_receiver,
    patience_covers_two_measurements,
    grafana_repository_exists,
)
