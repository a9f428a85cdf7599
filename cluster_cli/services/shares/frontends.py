"""Frontends and backends that load balancers get automatically for NFS."""

from collections.abc import Iterator

from cluster_cli.contract.frontends import ServiceFrontend
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology
from cluster_cli.topology.shares import NFS_PORT, Share

NAME = "nfs"  # name of the frontend and of the backend
ZERO = "00000000"
# A call of the NULL procedure of NFS version 4, and its answer (RFC 5531 section 9), as hexadecimal numbers.
CALL = "80000028" + "00000001" + ZERO + "00000002" + "000186a3" + "00000004" + 5 * ZERO
ANSWER = "80000018" + "00000001" + "00000001" + 4 * ZERO
CHECK_DIRECTIVES = f"""\
option tcp-check
tcp-check connect default
tcp-check send-binary {CALL}
tcp-check expect binary {ANSWER}
"""
CHECK_SETTINGS = {"type": "tcp", "interval": "1s", "timeout": "900ms", "fall": 2, "rise": 1}
IDLE = "8h"


def frontends(topology: Topology) -> Iterator[ServiceFrontend]:
    """Yield one NFS frontend for each load balancer that serves shares.

    All shares of one load balancer have the same nodes and client networks, so the first share stands for all.
    """
    first_shares = {share.nfs.through: name for name, share in reversed(topology.shares.items()) if share.nfs}
    for balancer, name in first_shares.items():
        share = topology.shares[name]
        networks = " ".join(map(str, share.nfs.networks if share.nfs else ()))
        yield ServiceFrontend(
            balancer=balancer,
            through=("shares", name, "nfs", "through"),
            port_field=("shares", name, "nfs"),
            bind=NFS_PORT,
            backend=NAME,
            config=f"tcp-request connection reject unless {{ src {networks} }}",
            servers=backend(share),
        )


def backend(share: Share) -> Backend:
    """Return the backend of a share. All connections go to one server, so that locks are in one place."""
    return Backend.model_validate(
        {
            "nodes": share.nodes,
            "port": NFS_PORT,
            "mode": "tcp",
            "one_at_a_time": True,
            "check": CHECK_SETTINGS,
            "stream_timeout": IDLE,
            "config": CHECK_DIRECTIVES,
        }
    )
