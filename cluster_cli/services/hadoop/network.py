"""Declare the nodes and ports of Hadoop."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Listener
from cluster_cli.topology.addresses import cluster_addresses
from cluster_cli.topology.hadoop import Hadoop
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import node_sources
from cluster_node.hadoop.pages import JOURNAL_PORT, PAGE_PORTS

NAME, SECTION = "hadoop", ("hadoop",)
TITLES = {
    "namenode": "NameNode",
    "zkfc": "failover controller",
    "journalnode": "JournalNode",
    "datanode": "DataNode",
    "resourcemanager": "ResourceManager",
    "nodemanager": "NodeManager",
}
PORTS = {  # besides the pages
    "namenode": (8020,),
    "zkfc": (8019,),
    "journalnode": (JOURNAL_PORT,),
    "datanode": (9866, 9867),
    "resourcemanager": (8033,),
    "nodemanager": (8040, 8041),
}
ACTIVE_PORTS = (8030, 8032)  # a range that only the active ResourceManager opens
JOB_PORTS = (8100, 8199)  # the master of each MapReduce job takes three
SHUFFLE_PORT, DATANODE_LOOPBACK_PORT, KDC_PORT = 13562, 9865, 88


def unit(server: str) -> str:
    """Return the systemd unit of a kind of server."""
    return f"cluster-hadoop-{server}"


def client_nodes(topology: Topology, hadoop: Hadoop) -> tuple[str, ...]:
    """Return the nodes that use Hadoop. Those of Spark need no entry in `clients`."""
    return tuple(dict.fromkeys((*hadoop.clients, *(topology.spark.nodes if topology.spark else ()))))


def trusted_nodes(topology: Topology, hadoop: Hadoop) -> tuple[str, ...]:
    """Return the nodes that may connect."""
    servers = (node for nodes in hadoop.servers.values() for node in nodes)
    return tuple(dict.fromkeys((*servers, *client_nodes(topology, hadoop))))


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports. Not even operators reach the pages, because those can also change files."""
    if not (hadoop := topology.hadoop):
        return
    everyone = node_sources(topology, trusted_nodes(topology, hadoop))
    keepers = node_sources(topology, (*hadoop.namenodes, *hadoop.journalnodes))
    for node in hadoop.kdc_nodes:
        yield Listener(
            SECTION, node, KDC_PORT, "Kerberos", "krb5kdc", everyone, cluster_addresses(topology).get(node)
        )
    for server, nodes in hadoop.servers.items():
        sources, what = keepers if server in ("zkfc", "journalnode") else everyone, f"Hadoop's {TITLES[server]}"
        for node in nodes:
            address = cluster_addresses(topology).get(node)
            is_stopped = server == "nodemanager" and node in topology.nodes and topology.nodes[node].drained
            process = "" if is_stopped else "java"
            for port in filter(None, (*PORTS[server], PAGE_PORTS.get(server))):
                yield Listener(SECTION, node, port, what, process, sources, address)
            if server == "datanode":
                yield Listener(SECTION, node, DATANODE_LOOPBACK_PORT, what, "", ())
            elif server == "resourcemanager":
                yield Listener(
                    SECTION, node, ACTIVE_PORTS[0], what, process, sources, address, last_port=ACTIVE_PORTS[1]
                )
            elif server == "nodemanager":
                yield Listener(SECTION, node, SHUFFLE_PORT, what, process, sources)
                yield Listener(SECTION, node, JOB_PORTS[0], "jobs of YARN", "", sources, last_port=JOB_PORTS[1])
