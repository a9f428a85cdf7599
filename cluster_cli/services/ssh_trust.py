"""The service `ssh_trust`: the nodes' SSH certificates, and their SSH client and server settings."""

from collections.abc import Iterator
from itertools import count
from typing import Any

from cluster_cli.base.keys import ssh_private_key
from cluster_cli.contract.connection import SSH_PORT, ssh_destination, ssh_settings
from cluster_cli.contract.declarations import Listener, SecretDeclaration
from cluster_cli.contract.jump_hosts import jump_hops
from cluster_cli.contract.secret_names import SSH_AUTHORITIES
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.topology.addresses import address_texts, cluster_addresses, ipv6_addresses
from cluster_cli.topology.base import DEFAULT_USER
from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.fields import IPAddress
from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import host_names
from cluster_cli.topology.platforms import platform_of
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import (
    Sources,
    SourcesByNetwork,
    all_node_sources,
    operator_sources,
    sources_by_address,
)

# A run renews a certificate in its last third, so it outlasts the successors of all TLS certificates. Unlike
# those, it can be revoked.
CERTIFICATE_DAYS = 1826


def ssh_trust_vars(topology: Topology, name: str) -> dict[str, Any]:
    """Return the contents of a node's SSH certificates, and its settings as SSH client and server."""
    cluster_address, management_address = (
        address_texts(topology, "cluster")[name],
        address_texts(topology, "management")[name],
    )
    ssh = ssh_settings(topology, topology.nodes[name])
    user, (ssh_host, _) = ssh.user or DEFAULT_USER, ssh_destination(ssh, management_address)
    return {
        "ssh_trust_user": user,
        "ssh_trust_principals": [
            *host_names(topology, name),
            *dict.fromkeys([cluster_address, management_address, ssh_host]),
        ],
        "ssh_trust_host_patterns": host_patterns(topology),
        "ssh_trust_source_addresses": [cluster_address],
        "ssh_trust_certificate_days": CERTIFICATE_DAYS,
        "ssh_trust_key_id": key_id(topology, name),
        "ssh_trust_node_addresses": node_addresses(topology),
        "ssh_trust_operators": bool(topology.access.operators),
        **({"ssh_trust_users": users} if (users := job_users(topology, name)) else {}),
        "ssh_trust_revoked": revoked_ids(topology),
        "ssh_trust_banner": topology.hardening.enabled,
        **(
            {"ssh_trust_destinations": overrides}
            if (overrides := non_default_destinations(topology, user))
            else {}
        ),
        **(
            {"ssh_trust_allow_tcp_forwarding": "local"}
            if jump_hosts(topology) & {*names_and_address(topology, name)}
            else {}
        ),
    }


def job_users(topology: Topology, node: str) -> list[str]:
    """Return the users of Slurm that have an account on a node."""
    return list(topology.slurm.users) if topology.slurm and node in topology.slurm.nodes else []


@cached_per_topology
def revoked_ids(topology: Topology) -> list[str]:
    """Return the revoked SSH certificates and keys."""
    return list(topology.access.revoked)


@cached_per_topology
def host_patterns(topology: Topology) -> list[str]:
    """Return the names and addresses of all nodes."""
    return [pattern for node in cluster_addresses(topology) for pattern in names_and_address(topology, node)]


@cached_per_topology
def node_addresses(topology: Topology) -> list[str]:
    """Return the addresses of all nodes."""
    return list(address_texts(topology, "cluster").values())


def names_and_address(topology: Topology, node: str) -> list[str]:
    """Return the names and the address of a node."""
    return [*host_names(topology, node), address_texts(topology, "cluster")[node]]


@cached_per_topology
def non_default_destinations(topology: Topology, own_user: str) -> list[dict[str, Any]]:
    """Return the nodes whose SSH port is not the default port, or whose SSH user is not `own_user`."""
    settings = {name: ssh_settings(topology, node) for name, node in topology.nodes.items()}
    logins = {name: (ssh.port or SSH_PORT, ssh.user or DEFAULT_USER) for name, ssh in settings.items()}
    return [
        {"names": names_and_address(topology, name), "port": port, "user": user}
        for name, (port, user) in logins.items()
        if (port, user) != (SSH_PORT, own_user)
    ]


@cached_per_topology
def jump_hosts(topology: Topology) -> set[str]:
    """Return the names or addresses of the SSH jump hosts. These hosts must allow TCP forwarding."""
    jumps = [ssh_settings(topology, node).jump for node in topology.nodes.values()]
    return {hop.host for jump in jumps for hop in jump_hops(jump)}


def key_id(topology: Topology, name: str) -> str:
    """Return the key ID of a node's user certificate.

    If the usual ID has been revoked, a number is appended to it. The node then gets a new certificate, which the
    revocation does not affect.
    """
    base_id = f"{ssh_settings(topology, topology.nodes[name]).user or DEFAULT_USER} of {name}"
    ids = (base_id if number == 1 else f"{base_id}, {number}" for number in count(1))
    return next(candidate for candidate in ids if candidate not in topology.access.revoked)


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role for every node."""
    unit = platform_of(cluster.topology, node).names.ssh_unit
    yield Role("ssh_trust", ssh_trust_vars(cluster.topology, node), ("ssh_trust",), (unit,))


def listeners(topology: Topology) -> Iterator[Listener]:
    """Yield the SSH ports. Operators connect on the management network, and nodes on the cluster's network."""
    sources_by_network: SourcesByNetwork = {
        "management": operator_sources(topology),
        "cluster": all_node_sources(topology),
    }
    rows = list(sources_by_address(topology, topology.nodes, sources_by_network))
    if topology.slurm:
        logins = (node for node in topology.slurm.login if node in topology.nodes)
        rows += sources_by_address(topology, logins, {"service": topology.slurm.login_from, "cluster": ()})
    for name, sources, address in rows:
        port = topology.nodes[name].ssh.port or topology.ssh.port or SSH_PORT
        allowed: dict[IPAddress | None, Sources] = {address: sources}
        if address and name in ipv6_addresses(topology):
            allowed[ipv6_addresses(topology)[name]] = operator_sources(topology)
        for destination, networks in allowed.items():
            path: FieldPath = ("nodes", name)
            yield Listener(path, name, port, "SSH", "sshd", networks, rate_limited=True, destination=destination)


HOST_CA_SECRET, USER_CA_SECRET = SSH_AUTHORITIES["host"], SSH_AUTHORITIES["user"]
SSH_TRUST = Service(
    name="ssh_trust",
    title="Configure SSH between nodes",
    roles=("ssh_trust",),
    on_node=on_node,
    listeners=listeners,
    secrets=(
        SecretDeclaration(
            HOST_CA_SECRET,
            "signs the nodes' host keys; SSH clients trust this one key instead of each host key",
            ssh_private_key,
            needed_names=lambda _: [HOST_CA_SECRET],
            stages=("ssh_trust",),
        ),
        SecretDeclaration(
            USER_CA_SECRET,
            "signs the login keys of nodes and operators, so that all nodes accept these keys",
            ssh_private_key,
            needed_names=lambda _: [USER_CA_SECRET],
            stages=("ssh_trust", "access"),
        ),
    ),
)
