"""Declare the ports of Slurm and MPI, and the frontend of the REST API."""

from collections.abc import Iterator

from cluster_cli.contract.declarations import Certificate, Listener
from cluster_cli.contract.frontends import ServiceFrontend
from cluster_cli.topology.addresses import LOOPBACK, cluster_addresses
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.frontends import Tls
from cluster_cli.topology.model import Topology
from cluster_cli.topology.servers import ClusterTls
from cluster_cli.topology.shares import BRICK_PORTS
from cluster_cli.topology.sources import node_sources
from cluster_node.slurm.tools import ACCOUNTING_PORT

NAME, SECTION = "slurm", ("slurm",)
CONTROLLER_PORT, NODE_PORT, REST_PORT = 6817, 6818, 6820
SRUN_PORTS = range(61000, 63000)
# PMIx takes any of the kernel's ephemeral ports. Those of GlusterFS lie among them, and stay closed.
JOB_PORTS = (range(32768, BRICK_PORTS.start), range(BRICK_PORTS.stop, SRUN_PORTS.start))


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the ports. Those that jobs open name no process."""
    if not (slurm := topology.slurm):
        return
    members = node_sources(topology, slurm.nodes)
    for node in slurm.controllers:
        yield Listener(SECTION, node, CONTROLLER_PORT, "Slurm's controller", "slurmctld", members)
        # The second slurmdbd listens only while the first is down.
        process = "slurmdbd" if node == slurm.controllers[0] else ""
        yield Listener(SECTION, node, ACCOUNTING_PORT, "Slurm's accounting", process, members)
        if slurm.rest and (balancer := topology.load_balancers.get(slurm.rest.through)):
            balancers, address = node_sources(topology, balancer.nodes), cluster_addresses(topology).get(node)
            yield Listener(SECTION, node, REST_PORT, "Slurm's REST API", "stunnel4", balancers, address)
            yield Listener(SECTION, node, REST_PORT, "Slurm's REST API", "slurmrestd", (), LOOPBACK)
    for node in slurm.nodes:
        yield Listener(SECTION, node, SRUN_PORTS[0], "srun", "", members, last_port=SRUN_PORTS[-1])
    peers = (*node_sources(topology, slurm.compute_nodes), *node_sources(topology, slurm.compute_nodes, "compute"))
    for node in slurm.compute_nodes:
        yield Listener(SECTION, node, NODE_PORT, "slurmd", "slurmd", members)
        yield from (
            Listener(SECTION, node, ports[0], "MPI", "", peers, last_port=ports[-1]) for ports in JOB_PORTS
        )


def certificates(topology: Topology, node: str) -> Iterator[Certificate]:
    """Yield the certificate of the REST API on a controller."""
    if (slurm := topology.slurm) and slurm.rest and node in slurm.controllers:
        yield Certificate(NAME, combined=True)


def frontends(topology: Topology) -> Iterator[ServiceFrontend]:
    """Yield the frontend of the REST API."""
    if (slurm := topology.slurm) and slurm.rest:
        check = {"type": "tcp", "interval": "2s", "fall": 2, "rise": 1, "port": REST_PORT}  # so without TLS
        servers = {
            "nodes": slurm.controllers,
            "port": REST_PORT,
            "mode": "tcp",
            "check": check,
            "tls": ClusterTls(),
        }
        yield ServiceFrontend(
            tls=Tls(),
            balancer=slurm.rest.through,
            through=(*SECTION, "rest", "through"),
            port_field=(*SECTION, "rest", "port"),
            bind=slurm.rest.port,
            backend="slurm-rest",
            servers=Backend.model_validate(servers),
            box=SECTION,
            clients=slurm.nodes,
        )
