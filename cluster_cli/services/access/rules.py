"""Validate the operators' account names and keys, and the list of revoked certificates."""

import re
from collections.abc import Iterator

from cluster_cli.contract.service import Cluster
from cluster_cli.topology.base import DEFAULT_USER
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem

# The accounts that a Debian machine can have whatever the topology says. A new name here would make existing
# topologies invalid; see `Service.accounts`.
# fmt: off
SYSTEM_ACCOUNTS = {
    "root", "daemon", "bin", "sys", "sync", "games", "man", "lp", "mail", "news", "uucp", "proxy",
    "www-data", "backup", "list", "irc", "gnats", "nobody", "sshd", "messagebus", "_apt",
    "_chrony", "_rpc", "syslog", "tcpdump", "dnsmasq", "polkitd", "postfix", "uuidd",
}
# fmt: on
CERTIFICATE_ID = re.compile(r"[ -~]{1,200}")


def check_operator_names(cluster: Cluster) -> Iterator[Problem]:
    """Report operators that have the same name as a system account, a server's account or the SSH user."""
    topology = cluster.topology
    ssh_users = {node.ssh.user or topology.ssh.user or DEFAULT_USER for node in topology.nodes.values()}
    sections = {item.name: item.section for service in cluster.services for item in service.accounts(topology)}
    for name in topology.access.operators:
        if name in ssh_users:
            message = f'"{name}" is the account that `cluster` itself uses (ssh.user)'
        elif name in SYSTEM_ACCOUNTS or name.startswith("systemd-"):
            message = f'"{name}" is a system account'
        elif name in sections:
            message = f'"{name}" is the account of a server that the section `{sections[name]}` sets up'
        else:
            continue
        yield Problem(("access", "operators", name), message, "choose another name, such as alice")


def check_unique_keys(topology: Topology) -> Iterator[Problem]:
    """Report keys that are listed twice. If two operators shared a key, their logins could not be told apart."""
    owners: dict[str, str] = {}
    for name, operator in topology.access.operators.items():
        for i, key in enumerate(operator.keys):
            key_data = key.split()[1]
            if key_data in owners:
                message = (
                    "this key is listed twice"
                    if owners[key_data] == name
                    else f'this key already belongs to "{owners[key_data]}"'
                )
                yield Problem(
                    ("access", "operators", name, "keys", i), message, "each operator needs their own keys"
                )
            owners.setdefault(key_data, name)


def check_revoked_entries(topology: Topology) -> Iterator[Problem]:
    """Report invalid entries of access.revoked, which ssh-keygen would refuse on every node."""
    seen: set[str] = set()
    for i, entry in enumerate(topology.access.revoked):
        if not CERTIFICATE_ID.fullmatch(entry):
            message = "this is not a certificate ID"
        elif entry.startswith("SHA256:") and not re.fullmatch(r"SHA256:[A-Za-z0-9+/]{43}", entry):
            message = "this is not a complete fingerprint (`SHA256:` followed by 43 characters)"
        elif entry in seen:
            message = "this entry is listed twice"
        else:
            seen.add(entry)
            continue
        yield Problem(
            ("access", "revoked", i),
            message,
            "`cluster access` shows the IDs; `cluster access revoke` adds an entry",
        )


RULES = (check_unique_keys, check_revoked_entries)
