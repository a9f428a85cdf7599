"""Build the variables of the role `zookeeper`."""

from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.coordination import (
    ROOT_ACCOUNT,
    account_rows,
    certificate_name,
    member_rows,
    password_name,
)
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.fields import SECOND, mebibytes
from cluster_cli.topology.model import Topology


def zookeeper_vars(topology: Topology, name: str, service: Coordination, node: str) -> dict[str, Any]:
    """Return the variables of the role `zookeeper` for one node of the service `name`."""
    return {
        "zookeeper_service": name,
        "zookeeper_node": node,
        "zookeeper_members": member_rows(topology, service),
        "zookeeper_certificate": folder(certificate_name(name)),
        "zookeeper_authority": CA_FILE,
        "zookeeper_memory_megabytes": mebibytes(service.memory),
        "zookeeper_metrics_seconds": topology.monitoring.interval // SECOND if topology.monitoring else 0,
        "zookeeper_root_secret": password_name(name, ROOT_ACCOUNT),
        "zookeeper_accounts": account_rows(name, service),
        "zookeeper_open_prefixes": list(service.open_prefixes),
        "zookeeper_max_session_milliseconds": service.max_session,
    }
