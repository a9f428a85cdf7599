"""Build the role variables for the exporters, Prometheus and Alertmanager."""

from collections.abc import Sequence
from pathlib import Path
from typing import Any
from urllib.parse import parse_qs

from cluster_cli.contract import probes
from cluster_cli.contract.certificate_files import CA_FILE, FOLDER, MONITORING, folder
from cluster_cli.contract.service import Cluster, Role
from cluster_cli.contract.units import units
from cluster_cli.services.monitoring import alerts, health
from cluster_cli.services.monitoring.last_runs import RUNS_FILE
from cluster_cli.services.monitoring.receivers import receiver_for_role
from cluster_cli.services.monitoring.runbooks import runbooks_url, with_runbooks
from cluster_cli.topology.addresses import cluster_addresses, traffic_addresses
from cluster_cli.topology.by_node import balancer_of, database_of
from cluster_cli.topology.databases import DOORBELL_PORT
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.files import resolve_path, rule_files
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import (
    ALERTMANAGER_PORT,
    DATABASE_SERVER_PORT,
    GOSSIP_PORT,
    MONITORING_ACCOUNT,
    NODE_PORT,
    PROBER_PORT,
    PROMETHEUS_PORT,
    ScrapeTarget,
)

Vars = dict[str, Any]


def is_monitored(topology: Topology) -> bool:
    """Return whether monitoring is configured."""
    return topology.monitoring is not None


def is_monitoring_node(topology: Topology, node: str) -> bool:
    """Return whether a node is a monitoring node."""
    return topology.monitoring is not None and node in topology.monitoring.nodes


def tls_vars(prefix: str) -> Vars:
    """Return the variables for a program's certificate, and for the CA that the program uses to verify clients."""
    return {f"{prefix}_certificate": folder(MONITORING), f"{prefix}_authority": CA_FILE}


def address_vars(topology: Topology, prefix: str, node: str, port: int) -> Vars:
    """Return the variables for the address and port on which a program listens on a node."""
    return {f"{prefix}_address": str(traffic_addresses(topology, "management")[node]), f"{prefix}_port": port}


def server_checks(backends: list[Vars]) -> list[Vars]:
    """Return a row for each server of these backends, with the settings of its health check."""
    return [
        {
            **{name: server[name] for name in ("name", "port")},
            "address": server["address"].strip("[]"),
            **{name: backend["check"][name] for name in ("path", "host", "expect")},
            "backend": backend["name"],
            "check": backend["check"]["type"],
        }
        for backend in backends
        for server in backend["servers"]
    ]


def mysqld_exporter_vars(topology: Topology, node: str) -> Vars:
    """Return the variables of the role `mysqld_exporter`, or {} if the node has no monitored database."""
    database = database_of(topology, node)
    if database is None or not is_monitored(topology):
        return {}
    return {
        **address_vars(topology, "mysqld_exporter", node, DATABASE_SERVER_PORT),
        **tls_vars("mysqld_exporter"),
        "mysqld_exporter_account": MONITORING_ACCOUNT,
        "mysqld_exporter_replicates": database[1].mode == "replication" and database[1].engine == "mariadb",
    }


def blackbox_exporter_vars(topology: Topology, node: str) -> Vars:
    """Return the variables of the role `blackbox_exporter`, or {} if the node runs no probes."""
    node_probes = probes.node_probes(topology, node) if is_monitoring_node(topology, node) else ()
    if not node_probes:
        return {}
    return {
        "blackbox_exporter_port": PROBER_PORT,
        "blackbox_exporter_modules": {probe.name: probe.module for probe in node_probes},
    }


def prometheus_vars(cluster: Cluster, node: str) -> Vars:
    """Return the variables of the role `prometheus`, or {} if the node is not a monitoring node."""
    topology, monitoring = cluster.topology, cluster.topology.monitoring
    if monitoring is None or not is_monitoring_node(topology, node):
        return {}
    return {
        **address_vars(topology, "prometheus", node, PROMETHEUS_PORT),
        **tls_vars("prometheus"),
        "prometheus_cluster": topology.name,
        "prometheus_interval_seconds": monitoring.interval_seconds,
        "prometheus_retention_seconds": monitoring.retention // SECOND,
        "prometheus_retention_gigabytes": monitoring.retention_gigabytes or 0,
        "prometheus_jobs": [*scrape_jobs(cluster), *probe_jobs(topology, node), *own_jobs(cluster)],
        "prometheus_alertmanagers": [
            target["address"] for target in scrape_targets(topology, monitoring.nodes, ALERTMANAGER_PORT)
        ],
        "prometheus_groups": [
            *with_runbooks(alerts.rule_groups(cluster, node), runbooks_url(topology, node)),
            *health.rule_groups(cluster),
        ],
        "prometheus_rule_files": own_rule_files(cluster),
    }


def own_rule_files(cluster: Cluster) -> list[Vars]:
    """Return the user's files with rules, each with its path on the control machine and its name on the nodes."""
    files = rule_files(cluster.topology, Path(cluster.access.topology))
    names: list[str] = []
    for file in files:
        name = file.name
        while name in names:  # files in different directories can have the same name
            name = f"{len(names) + 1}-{name}"
        names.append(name)
    return [{"name": name, "source": str(file)} for name, file in zip(names, files, strict=True)]


def own_jobs(cluster: Cluster) -> list[Vars]:
    """Return a scrape job for each of the user's targets."""
    targets = cluster.topology.monitoring.targets if cluster.topology.monitoring else {}
    return [own_job(cluster, name, target) for name, target in targets.items()]


def own_job(cluster: Cluster, name: str, target: ScrapeTarget) -> Vars:
    """Return the scrape job for one of the user's targets."""
    path, _, query = target.path.partition("?")
    rows, tls = scrape_targets(cluster.topology, target.nodes, target.port), target.tls
    authority = resolve_path(Path(cluster.access.topology), tls.authority) if tls and tls.authority else ""
    optional = {
        "query": parse_qs(query, keep_blank_values=True),
        "authority": str(authority),
        "server_name": tls and tls.name,
        "token": target.token,
    }
    return {
        "name": name,
        "own": True,
        "scheme": "https" if tls else "http",
        "path": path,
        "targets": [row | {"labels": row["labels"] | target.labels} for row in rows],
        **{key: value for key, value in optional.items() if value},
    }


def probe_jobs(topology: Topology, node: str) -> list[Vars]:
    """Return the scrape jobs for a node's blackbox exporter and its probes, or [] if the node runs no probes."""
    node_probes = probes.node_probes(topology, node)
    exporter, labels = f"127.0.0.1:{PROBER_PORT}", {"instance": node, **site_label(topology, node)}
    if not node_probes:
        return []
    probe_targets = [
        {
            "address": exporter,
            "labels": labels | probe.labels,
            "params": {"module": probe.name, "target": probe.url},
        }
        for probe in node_probes
    ]
    return [
        {"name": "blackbox", "scheme": "http", "targets": [{"address": exporter, "labels": labels}]},
        {"name": alerts.PROBE_JOB, "scheme": "http", "path": "/probe", "targets": probe_targets},
    ]


def scrape_targets(topology: Topology, nodes: list[str] | tuple[str, ...], port: int) -> list[Vars]:
    """Return a scrape target for each node. A target consists of "address:port" and the node's labels."""
    address_of = traffic_addresses(topology, "management")
    return [
        {"address": f"{address_of[node]}:{port}", "labels": {"instance": node, **site_label(topology, node)}}
        for node in nodes
    ]


def site_label(topology: Topology, node: str) -> dict[str, str]:
    """Return the label `site` for a node, or {} if the node has no site."""
    name = topology.nodes[node].site
    return {"site": name} if name else {}


def alertmanager_vars(topology: Topology, node: str) -> Vars:
    """Return the variables of the role `alertmanager`, or {} if the node is not a monitoring node."""
    monitoring = topology.monitoring
    if monitoring is None or not is_monitoring_node(topology, node):
        return {}
    address_of = traffic_addresses(topology, "management")
    peers = [name for name in monitoring.nodes if name != node]
    patience_seconds = -(-monitoring.patience // SECOND)
    return {
        **address_vars(topology, "alertmanager", node, ALERTMANAGER_PORT),
        **tls_vars("alertmanager"),
        "alertmanager_gossip_port": GOSSIP_PORT,
        "alertmanager_peers": [f"{address_of[name]}:{GOSSIP_PORT}" for name in peers],
        "alertmanager_group_wait_seconds": max(1, patience_seconds // 4),
        "alertmanager_group_interval_seconds": patience_seconds * 2,
        "alertmanager_receivers": [
            receiver_for_role(name, receiver) for name, receiver in monitoring.receivers.items()
        ],
    }


def node_exporter_vars(topology: Topology, node: str, roles: Sequence[Role]) -> Vars:
    """Return the variables of the role `node_exporter`, or {} if monitoring is not configured.

    `roles` are the node's other roles.
    """
    if topology.monitoring is None:
        return {}
    variables = {name: value for role in roles for name, value in role.variables.items()}
    database, balancer = database_of(topology, node), balancer_of(topology, node)
    address = cluster_addresses(topology)[node]
    collectors = [name for role in roles for name in role.collectors]
    return {
        **address_vars(topology, "node_exporter", node, NODE_PORT),
        **tls_vars("node_exporter"),
        "node_exporter_interval_seconds": topology.monitoring.interval_seconds,
        "node_exporter_units": [
            {"name": unit, "balances": bool(balancer and unit == balancer[1].unit)} for unit in units(roles)
        ],
        "node_exporter_clock": any(role.name == "ntp" for role in roles),
        "node_exporter_certificates": FOLDER,
        "node_exporter_certificate_names": [entry["name"] for entry in variables.get("certificates_wanted", [])],
        "node_exporter_virtual_ips": [str(vip.address) for vip in balancer[1].virtual_ips] if balancer else [],
        "node_exporter_backends": server_checks(variables.get("nginx_backends", [])),
        "node_exporter_one_at_a_time": [
            {"name": entry["name"], "servers": [server["name"] for server in entry["servers"]]}
            for entry in variables.get("haproxy_backends", [])
            if entry.get("one_at_a_time")
        ],
        "node_exporter_databases": [{"name": database[0], "address": str(address), "port": DOORBELL_PORT}]
        if database
        else [],
        "node_exporter_runs": RUNS_FILE if is_monitoring_node(topology, node) else "",
        "node_exporter_textfiles": [file for role in roles for file in role.metrics],
        **({"node_exporter_collectors": collectors} if collectors else {}),
    }


def scrape_jobs(cluster: Cluster) -> list[Vars]:
    """Return the scrape jobs for the targets that services declare, and for Prometheus and Alertmanager."""
    topology = cluster.topology
    monitoring_nodes = topology.monitoring.nodes if topology.monitoring else ()
    jobs: dict[str, Vars] = {}
    for target in (target for service in cluster.services for target in service.metrics(topology)):
        (row,) = scrape_targets(topology, [target.node], target.port)
        row |= {"labels": row["labels"] | target.labels} | ({"params": target.params} if target.params else {})
        job = {"name": target.job, **({"path": target.path} if target.path else {}), "targets": []}
        jobs.setdefault(target.job, job)["targets"].append(row)
    ports = {"prometheus": PROMETHEUS_PORT, "alertmanager": ALERTMANAGER_PORT}
    own = [
        {"name": job, "targets": scrape_targets(topology, monitoring_nodes, port)} for job, port in ports.items()
    ]
    return [*jobs.values(), *own]
