"""The realm and the principals of Hadoop, which Spark shares."""

from typing import Any

from cluster_cli.topology.model import Topology
from cluster_cli.topology.names import domain, host_names

KEY_SECRET, USER_SECRET = "kerberos_key", "kerberos_user"
OWN_CONFIG, SYSTEM_CONFIG = "/etc/cluster/hadoop/krb5.conf", "/etc/krb5.conf"


def realm(topology: Topology) -> str:
    """Return the realm of Hadoop; empty without Kerberos."""
    if not (topology.hadoop and topology.hadoop.kerberos.enabled):
        return ""
    return topology.hadoop.kerberos.realm or domain(topology).upper()


def full_name(topology: Topology, node: str) -> str:
    """Return the name that a node has in principals and URLs. It is the first one in /etc/hosts."""
    return max(host_names(topology, node), key=len)


def service_principal(topology: Topology, account: str) -> str:
    """Return the principal of all servers of an account. A client's ticket then stays valid after a failover."""
    return f"{account}/{domain(topology)}@{realm(topology)}"


def node_principal(topology: Topology, service: str, node: str) -> str:
    """Return the principal `root` or `HTTP` of a node."""
    return f"{service}/{full_name(topology, node)}@{realm(topology)}"


def service_accounts(topology: Topology) -> tuple[str, ...]:
    """Return the accounts that have a principal for all their nodes."""
    has_yarn = topology.hadoop and topology.hadoop.yarn
    return ("hdfs", *(("yarn", "yarn-manager") if has_yarn else ()), *(["spark"] if topology.spark else []))


def needed_principals(topology: Topology) -> list[str]:
    """Return the principals that the nodes have keys of."""
    assert topology.hadoop
    servers = dict.fromkeys(node for nodes in topology.hadoop.servers.values() for node in nodes)
    nodes = dict.fromkeys((*servers, *topology.hadoop.clients, *(topology.spark.nodes if topology.spark else ())))
    return [
        *(service_principal(topology, account) for account in service_accounts(topology)),
        *(node_principal(topology, "HTTP", node) for node in servers),
        *(node_principal(topology, "root", node) for node in nodes),
    ]


def realm_vars(topology: Topology) -> dict[str, Any]:
    """Return the realm, its configuration file, and the secret with the user's keytab if it is their realm."""
    keytab = topology.hadoop.kerberos.keytab if topology.hadoop else None
    return {"realm": realm(topology), "config": SYSTEM_CONFIG if keytab else OWN_CONFIG, "secret": keytab or ""}
