"""Declare the ports of Spark, and who may connect to them."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Listener
from cluster_cli.topology import ceph_nodes
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import Sources, node_sources, operator_sources
from cluster_cli.topology.spark import Spark
from cluster_node.spark.pages import PAGE_PORTS, TLS_OFFSET

NAME, SECTION = "spark", ("spark",)
MASTER_PORT = 7077
WORKER_PORT, WORKER_PORTS = 7300, 20  # each start of a worker takes the next one; its unit says why
# Each driver and each executor takes the next free port of a range.
DRIVER_PORT, BLOCK_PORT, DRIVER_PAGE_PORT, RANGE_SIZE = 7100, 7200, 4040, 100
BESIDE_CEPH = 400  # added to the first three ranges, which Ceph's daemons use too


def offset(topology: Topology, spark: Spark) -> int:
    """Return what is added to the ports of workers, drivers and executors."""
    return 0 if {*spark.clients, *spark.workers}.isdisjoint(ceph_nodes.servers(topology)) else BESIDE_CEPH


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports. Only Spark's nodes reach its protocol. Operators, clients and masters reach its pages."""
    if not (spark := topology.spark):
        return
    addresses, members = cluster_addresses(topology), node_sources(topology, spark.nodes)
    readers = (*node_sources(topology, (*spark.masters, *spark.clients)), *operator_sources(topology))
    job_nodes = tuple(dict.fromkeys((*spark.clients, *spark.workers)))  # a worker runs drivers in cluster mode

    shift = offset(topology, spark)

    def on(nodes: tuple[str, ...], port: int, what: str, sources: Sources, size: int = 1) -> Iterator[Listener]:
        last = port + size - 1 if size > 1 else None
        for node in nodes:
            is_stopped = "worker" in what and node in topology.nodes and topology.nodes[node].drained
            process = "" if is_stopped else "java"
            yield Listener(
                SECTION, node, port, f"Spark's {what}", process, sources, addresses.get(node), last_port=last
            )

    yield from on(spark.masters, MASTER_PORT, "master", members)
    yield from on(spark.workers, WORKER_PORT + shift, "worker", members, WORKER_PORTS)
    yield from on(job_nodes, DRIVER_PORT + shift, "drivers", members, RANGE_SIZE)
    yield from on(job_nodes, BLOCK_PORT + shift, "block managers", members, RANGE_SIZE)
    yield from on(job_nodes, DRIVER_PAGE_PORT, "pages of drivers", (), RANGE_SIZE)  # they have no TLS
    for server, nodes in (("master", spark.masters), ("worker", spark.workers), ("history", spark.history_nodes)):
        yield from on(nodes, PAGE_PORTS[server], f"redirection to the {server} page", readers)
        yield from on(nodes, PAGE_PORTS[server] + TLS_OFFSET, f"{server} page", readers)
