"""Describe the differences between the coordination engines. A new engine needs an entry here."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from cluster_cli.contract.coordination import ZOOKEEPER_PORT
from cluster_cli.services.coordination.etcd import etcd_vars
from cluster_cli.services.coordination.zookeeper import zookeeper_vars
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.model import Topology


@dataclass(frozen=True)
class Engine:
    """The software of a coordination service. The Ansible role has the same name as the engine.

    Attributes:
        variables: A function that returns the variables of the role for a node.
        unit: The systemd unit of the server.
        process: The name of the server's process, as ss(8) shows it.
        client_port: The port for clients.
        peer_ports: The ports for the other members.
        data_folder: The directory that a restore replaces.
        exclusive_setting: The name of the topology setting that applies only to this engine.
        majority_metric: The metric that is 1 on members that reach a majority, and 0 on the others.
        leader_metric: The metric that is 1 on the leader, and 0 on the other members.
        used_percent_expr: A PromQL expression for the size of the data, in percent of its limit.
        packaged_unit: The unit that starts automatically when the packages are installed; empty if none does.
        combined_pem: Whether clients read the certificate and its key from one file.
        leader_port: The port on which only the leader listens; 0 if there is none.
        metrics_port: The port at which Prometheus scrapes the server; 0 if `metrics_unit` provides the metrics.
        metrics_unit: The unit that writes the metrics to a file; empty if there is none.
        metrics_file: The path of the file that `metrics_unit` writes.
    """

    variables: Callable[[Topology, str, Coordination, str], Mapping[str, Any]]
    unit: str
    process: str
    client_port: int
    peer_ports: tuple[int, ...]
    data_folder: str
    exclusive_setting: str
    majority_metric: str
    leader_metric: str
    used_percent_expr: str
    packaged_unit: str = ""
    combined_pem: bool = False
    leader_port: int = 0
    metrics_port: int = 0
    metrics_unit: str = ""
    metrics_file: str = ""


ENGINES = {
    "etcd": Engine(
        variables=etcd_vars,
        unit="etcd",
        process="etcd",
        client_port=2379,
        peer_ports=(2380,),
        data_folder="/var/lib/cluster-etcd/data",
        exclusive_setting="quota",
        majority_metric="etcd_server_has_leader",
        leader_metric="etcd_server_is_leader",
        used_percent_expr="100 * etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes",
        packaged_unit="etcd.service",
        metrics_port=2381,
    ),
    "zookeeper": Engine(
        variables=zookeeper_vars,
        unit="cluster-zookeeper",
        process="java",
        client_port=ZOOKEEPER_PORT,
        peer_ports=(3888,),
        leader_port=2888,
        data_folder="/var/lib/cluster-zookeeper/data",
        exclusive_setting="memory",
        majority_metric="cluster_zookeeper_majority",
        leader_metric="cluster_zookeeper_leader",
        used_percent_expr="100 * cluster_zookeeper_memory_share",
        combined_pem=True,
        metrics_unit="cluster-zookeeper-metrics",
        metrics_file="/run/cluster-zookeeper-metrics/zookeeper.prom",
    ),
}


def engine_of(service: Coordination) -> Engine:
    """Return a service's engine, with the service's ports."""
    engine, port = ENGINES[service.engine], service.port
    if service.engine == "etcd":
        return replace(engine, client_port=port, peer_ports=(port + 1,), metrics_port=port + 2)
    return engine


def service_unit(engine: str, service: str) -> str:
    """Return the systemd unit that marks a node as a member of a service.

    `cluster up` stops this unit when the service is removed from the topology.
    """
    return f"cluster-{engine}@{service}"
