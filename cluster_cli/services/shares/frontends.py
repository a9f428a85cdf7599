"""The NFS frontends and backends, which are added to load balancers automatically."""

from collections.abc import Iterator

from cluster_cli.contract.frontends import ServiceFrontend
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.model import Topology
from cluster_cli.topology.shares import NFS_PORT, Share

NAME = "nfs"  # name of the frontend and of the backend
ZERO = "00000000"
# The health check calls the NULL procedure of NFS version 4. These are the call and the expected reply, in
# hexadecimal (RFC 5531 section 9).
NULL_CALL = "80000028" + "00000001" + ZERO + "00000002" + "000186a3" + "00000004" + 5 * ZERO
NULL_REPLY = "80000018" + "00000001" + "00000001" + 4 * ZERO
CHECK_DIRECTIVES = f"""\
option tcp-check
tcp-check connect default
tcp-check send-binary {NULL_CALL}
tcp-check expect binary {NULL_REPLY}
"""
CHECK_SETTINGS = {"type": "tcp", "interval": "1s", "timeout": "900ms", "fall": 2, "rise": 1}
IDLE_TIMEOUT = "8h"


def frontends(topology: Topology) -> Iterator[ServiceFrontend]:
    """Yield one NFS frontend for each load balancer that serves shares.

    All shares of one load balancer have the same nodes and client networks, so the frontend is built from the
    first share.
    """
    first_shares = {share.nfs.through: name for name, share in reversed(topology.shares.items()) if share.nfs}
    for balancer, name in first_shares.items():
        share = topology.shares[name]
        networks = share.nfs.networks if share.nfs else ()
        yield ServiceFrontend(
            balancer=balancer,
            through=("shares", name, "nfs", "through"),
            port_field=("shares", name, "nfs"),
            bind=NFS_PORT,
            backend=NAME,
            config=f"tcp-request connection reject unless {{ src {' '.join(map(str, networks))} }}",
            networks=networks,
            servers=nfs_backend(share),
            tls_only=False,
        )


def nfs_backend(share: Share) -> Backend:
    """Return the backend of a share. All connections go to one NFS server, so that it manages all file locks."""
    return Backend.model_validate(
        {
            "nodes": share.nodes,
            "port": NFS_PORT,
            "mode": "tcp",
            "one_at_a_time": True,
            "check": CHECK_SETTINGS,
            "stream_timeout": IDLE_TIMEOUT,
            "config": CHECK_DIRECTIVES,
        }
    )
