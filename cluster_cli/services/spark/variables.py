"""Build the variables of the role `spark`."""

from pathlib import Path
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.coordination import certificate_name
from cluster_cli.services.spark import network
from cluster_cli.services.spark.network import NAME
from cluster_cli.services.spark.properties import event_folder, job_properties, server_properties
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.kerberos import realm, realm_vars, service_principal
from cluster_cli.topology.model import Topology
from cluster_cli.topology.spark import Spark

READER = "spark-pages"  # the certificate with which root reads the pages
# The SHA-256 of the archive of `pyspark`, for the versions that a lab can fetch.
LAB_CHECKSUMS = {"4.3.0": "e8c517948eff7088a7aa07449aa8eafa4a15a8d50319de2525a6fd26622476c6"}


def unit(server: str) -> str:
    """Return the systemd unit of a kind of server."""
    return f"cluster-spark-{server}"


def servers_of(topology: Topology, spark: Spark, node: str) -> list[str]:
    """Return the kinds of servers that run on a node. A drained node runs no worker."""
    workers = () if topology.nodes[node].drained else spark.workers
    places = {"master": spark.masters, "worker": workers, "history": spark.history_nodes}
    return [server for server, nodes in places.items() if node in nodes]


def node_vars(topology: Topology, spark: Spark, node: str) -> dict[str, Any]:
    """Return the variables that differ between nodes."""
    keeps_events = node in (*spark.clients, *spark.workers, *spark.history_nodes)
    return {
        "spark_address": address_texts(topology, "cluster")[node],
        "spark_servers": servers_of(topology, spark, node),
        "spark_is_client": node in spark.clients,
        "spark_event_folder": event_folder(spark) if keeps_events else "",
        "spark_worker_addresses": {
            worker: address_texts(topology, "cluster")[worker]
            for worker in (spark.workers if node in spark.masters else ())
            if not topology.nodes[worker].drained
        },
    }


@cached_per_topology
def shared_vars(topology: Topology, topology_path: str) -> dict[str, Any]:
    """Return the variables that are the same on all nodes."""
    spark, addresses = topology.spark, address_texts(topology, "cluster")
    assert spark
    local = spark.local_archive and str(resolve_path(Path(topology_path), spark.local_archive))
    return {
        "spark_version": spark.version,
        "spark_archive": local or spark.archive,
        "spark_checksum": (spark.checksum or LAB_CHECKSUMS[spark.version]).lower(),
        "spark_uid": spark.uid,
        "spark_masters": [addresses[node] for node in spark.masters],
        "spark_certificate": folder(NAME),
        "spark_reader_certificate": folder(READER),
        "spark_authority": CA_FILE,
        "spark_kerberos": realm_vars(topology) | {"principal": service_principal(topology, NAME)}
        if realm(topology)
        else {},
        "spark_zookeeper_certificate": folder(certificate_name(spark.coordination)) if spark.coordination else "",
        "spark_server_memory": spark.server_memory,
        "spark_worker_port": network.WORKER_PORT + network.offset(topology, spark),
        "spark_worker_cores": spark.worker_cores or 0,
        "spark_worker_memory": spark.worker_memory or "",
        "spark_drain_seconds": spark.drain_timeout // SECOND,
        "spark_job_properties": job_properties(topology, spark),
        "spark_server_properties": server_properties(topology, spark),
        "spark_metrics_seconds": topology.monitoring.interval // SECOND if topology.monitoring else 0,
    }
