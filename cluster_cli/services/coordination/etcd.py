"""Build the variables of the role `etcd`."""

from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE, folder
from cluster_cli.contract.coordination import (
    ROOT_ACCOUNT,
    account_rows,
    certificate_name,
    member_rows,
    password_name,
)
from cluster_cli.topology.addresses import traffic_addresses
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology


def etcd_vars(topology: Topology, name: str, service: Coordination, node: str) -> dict[str, Any]:
    """Return the variables of the role `etcd` for one node of the service `name`."""
    return {
        "etcd_cluster": f"{topology.name}-{name}",
        "etcd_service": name,
        "etcd_node": node,
        "etcd_port": service.port,
        "etcd_members": member_rows(topology, service),
        "etcd_metrics_address": str(traffic_addresses(topology, "management")[node])
        if topology.monitoring
        else "",
        "etcd_certificate": folder(certificate_name(name)),
        "etcd_authority": CA_FILE,
        "etcd_quota_megabytes": mebibytes(service.quota),
        "etcd_root_secret": password_name(name, ROOT_ACCOUNT),
        "etcd_accounts": [
            {**row, "rights": service.accounts[row["name"]].rights} for row in account_rows(name, service)
        ],
    }
