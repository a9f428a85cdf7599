"""Validate the topology's `monitoring` section: targets, alert receivers, the timing and Grafana's repository."""

import re
from collections.abc import Iterator

from cluster_cli.contract.receivers import receiver_problems
from cluster_cli.contract.service import Cluster
from cluster_cli.services.monitoring.alerts import PROBE_JOB
from cluster_cli.topology.fields import SECRET
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem, did_you_mean
from cluster_cli.topology.receiver_config import SECRET_KEY, config_values, is_reference

FIXED_JOBS = ("prometheus", "alertmanager", "haproxy", "blackbox", PROBE_JOB)
# The paths of the fields that have the type <secret> in Alertmanager's documentation, and of headers with secrets.
SECRET_FIELD = re.compile(
    r"[._-](password|secret|token|credentials|authorization|webhook_url|secrets\.\d+"
    r"|(api|routing|service|user|secret)[_-]key|tls_config\.key)$|^slack_configs\.\d+\.api_url$",
    re.IGNORECASE,
)
URL_PASSWORD = re.compile(r"\w+://[^/@\s]*:[^/@\s]+@")


def receivers_are_valid(topology: Topology) -> Iterator[Problem]:
    """Report missing or invalid receivers."""
    yield from receiver_problems(topology, ("monitoring",), topology.monitoring) if topology.monitoring else ()


def configs_have_no_secrets(topology: Topology) -> Iterator[Problem]:
    """Report secrets that are written out in a receiver's `config`, and invalid names of secrets."""
    for path, value in config_values(topology.monitoring):
        if is_reference(value):
            name = value[SECRET_KEY]
            if not isinstance(name, str) or not re.fullmatch(SECRET.regex, name):
                yield Problem((*path, SECRET_KEY), f"this value is not {SECRET.noun}", SECRET.hint)
        elif value and (SECRET_FIELD.search(".".join(map(str, path[4:]))) or URL_PASSWORD.match(str(value))):
            hint = "write `{secret: NAME}` here, and add NAME to the cluster's secrets"
            yield Problem(path, "a secret must not be written in the topology", hint)


def targets_are_valid(topology: Topology) -> Iterator[Problem]:
    """Report scrape targets that would send a token without TLS, or that replace a label of the cluster."""
    for name, target in topology.monitoring.targets.items() if topology.monitoring else ():
        path = ("monitoring", "targets", name)
        if target.token and not target.tls:
            yield Problem((*path, "token"), "the token would be sent in plain text", "add `tls: {}`")
        for label in sorted({"job", "instance"} & target.labels.keys()):
            yield Problem((*path, "labels", label), "the cluster sets this label itself", "choose another name")


def job_names_are_free(cluster: Cluster) -> Iterator[Problem]:
    """Report scrape targets that have the name of one of the cluster's own jobs."""
    topology = cluster.topology
    for name in topology.monitoring.targets if topology.monitoring else ():
        jobs = (target.job for service in cluster.services for target in service.metrics(topology))
        if name in FIXED_JOBS or name in jobs:
            message = f'the cluster already has a job "{name}"'
            yield Problem(("monitoring", "targets", name), message, "choose another name")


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
    receivers_are_valid,
    configs_have_no_secrets,
    targets_are_valid,
    patience_covers_two_scrapes,
    grafana_repository_exists,
)
