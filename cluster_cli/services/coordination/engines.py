"""What differs between the engines of coordination services. A new engine needs an entry here."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

from cluster_cli.services.coordination.etcd import etcd_vars
from cluster_cli.services.coordination.zookeeper import zookeeper_vars
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.model import Topology


@dataclass(frozen=True)
class Engine:
    """The software of a coordination service. Its Ansible role has the name of the engine.

    Attributes:
        variables: A function that returns the variables of the role for a node.
        packages: The Debian packages to install.
        unit: The systemd unit of the server.
        process: The name of the server's process, as ss(8) shows it.
        client_port: The port for clients.
        peer_ports: The ports for the other members.
        data: The directory that a restore replaces.
        only: The name of the topology setting that applies only to this engine.
        leaderless: A PromQL expression that matches members that cannot reach a majority.
        used_percent: A PromQL expression for the size of the data, in percent of its limit.
        packaged_unit: The unit that starts when the packages are installed; empty if none does.
        combined: Whether clients read the certificate and its key from one file.
        leader_port: The port on which only the leader listens; 0 if there is none.
        metrics_port: The port at which Prometheus scrapes the server; 0 if `reporter` provides the metrics.
        reporter: The unit that writes the metrics to a file; empty if there is none.
        metrics: The path of the file that `reporter` writes.
    """

    variables: Callable[[Topology, str, Coordination, str], Mapping[str, Any]]
    packages: tuple[str, ...]
    unit: str
    process: str
    client_port: int
    peer_ports: tuple[int, ...]
    data: str
    only: str
    leaderless: str
    used_percent: str
    packaged_unit: str = ""
    combined: bool = False
    leader_port: int = 0
    metrics_port: int = 0
    reporter: str = ""
    metrics: str = ""


ENGINES = {
    "etcd": Engine(
        variables=etcd_vars,
        packages=("etcd-client", "etcd-server"),
        unit="etcd",
        process="etcd",
        client_port=2379,
        peer_ports=(2380,),
        data="/var/lib/cluster-etcd/data",
        only="quota",
        leaderless="etcd_server_has_leader == 0",
        used_percent="100 * etcd_mvcc_db_total_size_in_bytes / etcd_server_quota_backend_bytes",
        packaged_unit="etcd.service",
        metrics_port=2381,
    ),
    "zookeeper": Engine(
        variables=zookeeper_vars,
        packages=("zookeeper",),
        unit="cluster-zookeeper",
        process="java",
        client_port=2281,
        peer_ports=(3888,),
        leader_port=2888,
        data="/var/lib/cluster-zookeeper/data",
        only="memory",
        leaderless="cluster_zookeeper_majority == 0",
        used_percent="100 * cluster_zookeeper_memory_share",
        combined=True,
        reporter="cluster-zookeeper-metrics",
        metrics="/run/cluster-zookeeper-metrics/zookeeper.prom",
    ),
}


def service_unit(engine: str, service: str) -> str:
    """Return the unit that represents a service on a node. It is stopped when the service leaves the topology."""
    return f"cluster-{engine}@{service}"
