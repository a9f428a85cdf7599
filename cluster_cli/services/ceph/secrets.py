"""Declare the secrets of Ceph."""

import secrets
import uuid

from cluster_cli.base.keys import hexadecimal_key
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.topology.ceph_nodes import clients
from cluster_cli.topology.model import Topology
from cluster_node.ceph.keys import new_key
from cluster_node.ceph.tools import CHECK_ACCOUNT

NAME, SECTION = "ceph", ("ceph",)
FSID, MONITOR_KEY, ADMIN_KEY = "ceph_fsid", "ceph_monitor_key", "ceph_admin_key"
CLIENT_KEY, ACCESS_KEY, SECRET_KEY = "ceph_client_key", "ceph_s3_access_key", "ceph_s3_secret_key"
ONE_KEY = "Ceph knows one key for each name, so it cannot accept both during the change"


def accounts(topology: Topology) -> tuple[str, ...]:
    """Return the accounts of the gateway, with the one for checks."""
    return (*topology.ceph.s3.accounts, CHECK_ACCOUNT) if topology.ceph and topology.ceph.s3 else ()


SECRETS = (
    SecretDeclaration(
        FSID,
        "marks the disks of this Ceph cluster",
        lambda: str(uuid.uuid4()),
        lambda topology: [FSID] if topology.ceph else [],
        stages=(NAME,),
        why_not_rotatable="each disk was marked with it",
        leak_hint="nothing needs to be done, because it gives no access",
    ),
    *(
        SecretDeclaration(
            name,
            purpose,
            new_key,
            lambda topology, name=name: [name] if topology.ceph else [],  # type: ignore[misc]
            stages=(NAME,),
            why_not_rotatable=ONE_KEY,
            leak_hint="only the nodes of Ceph pass the firewall; see `Keys` in docs/how-to/ceph.md",
        )
        for name, purpose in (
            (MONITOR_KEY, "lets the monitors of Ceph trust each other"),
            (ADMIN_KEY, "lets root on the servers of Ceph administer it"),
        )
    ),
    SecretDeclaration(
        f"{CLIENT_KEY}.<node>",
        "lets <node> use its shares and images in Ceph",
        new_key,
        lambda topology: [f"{CLIENT_KEY}.{node}" for node in clients(topology)],
        stages=(NAME,),
        why_not_rotatable=ONE_KEY,
        leak_hint="delete it from secrets.yml, run `cluster secrets accept` and `up`, and reboot the node",
    ),
    *(
        SecretDeclaration(
            f"{name}.<account>",
            f"is the {purpose} of the S3 account <account>",
            generate,
            lambda topology, name=name: [f"{name}.{it}" for it in accounts(topology)],  # type: ignore[misc]
            stages=(NAME, "backup"),  # a repository may be in the cluster's own S3
            partner=f"{partner}.<account>",
        )
        for name, partner, purpose, generate in (
            (ACCESS_KEY, SECRET_KEY, "access key ID", lambda: secrets.token_hex(16).upper()),
            (SECRET_KEY, ACCESS_KEY, "secret access key", hexadecimal_key),
        )
    ),
)
