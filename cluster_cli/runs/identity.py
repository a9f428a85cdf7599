"""Refuse to work on nodes that belong to other secrets, and record on the nodes which secrets they belong to."""

from collections.abc import Collection, Mapping
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.nodes import identity, sessions, ssh
from cluster_cli.nodes.contact import fingerprints
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.identity import FOREIGN, NodeIdentity, Record, conflicts, describe, is_set_up
from cluster_cli.security.secrets.store import Secrets

Identities = Mapping[str, NodeIdentity]  # by node
MAX_LISTED = 5


def secrets_of(workspace: Workspace) -> Secrets:
    """Return the cluster's secrets."""
    return Secrets.open(workspace.paths.secrets, workspace.topology.name)


def conflicts_by_node(secrets: Secrets, identities: Identities) -> dict[str, list[str]]:
    """Return the nodes that do not belong to these secrets, with the reasons."""
    if not any(map(is_set_up, identities.values())):
        return {}
    entries = secrets.entries()
    current = describe(entries)
    return {name: found for name, node in identities.items() if (found := conflicts(entries, current, node))}


def refuse_other_secrets(secrets: Secrets, identities: Identities) -> None:
    """Raise ClusterError (exit 2) if a node does not belong to these secrets."""
    if found := conflicts_by_node(secrets, identities):
        raise other_secrets_error(secrets.path, found)


def other_secrets_error(
    path: Path, found: Mapping[str, Collection[str]], accept: str = "cluster secrets accept"
) -> ClusterError:
    """Return the error for machines that do not belong to the secrets file `path`.

    Args:
        found: The reasons, by machine.
        accept: The command that makes the machines accept the file.
    """
    reasons = sorted({reason for by_node in found.values() for reason in by_node})
    if not path.exists():
        what = f"{path.name} is missing, but the nodes already have secrets"
    else:
        what = f"{path.name} " + ("belongs to another cluster" if FOREIGN in reasons else "is out of date")
    return ClusterError(
        f"{what}; nothing was changed",
        where=f"{path}, compared with {listed(list(found), ', ')}",
        why=f"{listed(reasons, '; ')}. New passwords and keys would cut off clients, and lock backups",
        hint=f"get the current {path.name} from whoever ran `cluster` last, or from a node with `cluster init "
        f"NEW_DIRECTORY --from USER@ADDRESS --recovery-sheet FILE`. If you replaced them on purpose: {accept}",
        code=Exit.USAGE,
    )


def listed(items: list[str], separator: str) -> str:
    """Return the first items, and how many more there are."""
    more = f" and {len(items) - MAX_LISTED} more" if len(items) > MAX_LISTED else ""
    return separator.join(items[:MAX_LISTED]) + more


def ask_known_nodes(workspace: Workspace) -> Identities:
    """Return the identities of the nodes that answer. Only nodes whose host key is stored are asked."""
    hosts = [host for host in workspace.inventory.hosts if fingerprints(workspace.paths.known_hosts, host)]
    outputs = ssh.on_all(
        hosts, lambda host: sessions.run(host, identity.READ_PROGRAM, options=("ConnectTimeout=3",), urgent=True)
    )
    return {name: found for name, result in outputs.items() if (found := identity.parse_identity(result.out))}


def confirm_secrets(workspace: Workspace) -> None:
    """Raise ClusterError (exit 2) if a node belongs to other secrets. For a change that precedes a run."""
    refuse_other_secrets(secrets_of(workspace), ask_known_nodes(workspace))


def new_record(secrets: Secrets, identities: Identities) -> Record:
    """Return the record that the nodes should have."""
    return describe(secrets.entries(), (node["record"] or {} for node in identities.values()))


def record_secrets(workspace: Workspace, identities: Identities) -> None:
    """Record the current secrets on those of these nodes whose record differs. Raises ClusterError on failure."""
    record = new_record(secrets_of(workspace), identities)
    hosts = [workspace.host(name) for name, node in identities.items() if node["record"] != record]
    program = identity.write_program(record)
    for name, result in ssh.on_all(hosts, lambda host: sessions.run(host, program, timeout=90)).items():
        if result.rc != 0:
            raise ClusterError(
                f"{name} could not record which secrets it belongs to",
                why=result.err.strip().rpartition("\n")[2],
                hint="check the node and its free disk space, then run the same command again",
                code=result.exit_code,
            )
