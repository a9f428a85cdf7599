"""Record on the control machine which machines hold the data of each database. Labs need no record.

`cluster` does not contact a machine that was deleted from the topology. Only this record shows that such a machine
still holds data.
"""

import json
from collections.abc import Collection, Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.files import replace
from cluster_cli.operations.existing.data_directory import DataDirectory
from cluster_cli.operations.existing.databases import join_names
from cluster_cli.render.workspace import Workspace

FILE = "data-machines.json"


def check_and_record(workspace: Workspace, reports: Mapping[str, Mapping[str, Any]]) -> None:
    """Record which nodes have the data of a database.

    Raises ClusterError if a database would start empty, because the topology no longer lists any of the machines
    that had its data.

    Args:
        reports: Each node's output of sent/existing/databases.py.
    """
    data = {node: DataDirectory(**report) for node, report in reports.items()}
    inspected = {node_address(workspace, node) for node in data}
    record = load_record(workspace)
    for name, database in workspace.topology.databases.items():
        members = [data[node] for node in database.nodes if node in data]
        if not members or any(member.joined or member.is_foreign for member in members):
            continue
        old_nodes = {node: ip for node, ip in record.get(name, {}).items() if ip not in inspected}
        if old_nodes and not any(node_address(workspace, node) in old_nodes.values() for node in database.nodes):
            raise data_left_behind_error(name, old_nodes)
    record_data_nodes(workspace, [node for node, content in data.items() if content.joined])


def data_left_behind_error(name: str, old_nodes: Mapping[str, str]) -> ClusterError:
    """Return the error for a database whose data is on machines that are no longer among its nodes.

    `old_nodes` maps the node names of these machines to their addresses.
    """
    machines = [f"{node} ({ip})" for node, ip in old_nodes.items()]
    return ClusterError(
        f"database {name} would start empty, because none of its nodes has data",
        where=f"databases.{name}.nodes in the topology",
        why=f"its data was last seen on {join_names(machines)}",
        hint="nothing was changed. Add these machines back to `nodes`, and keep them until the new nodes have "
        f"the data. To start empty, for example to restore a backup, run `cluster up --start-empty {name}`",
    )


def record_data_nodes(workspace: Workspace, nodes: Collection[str]) -> None:
    """Record that these nodes hold the data of their databases.

    A database node that was recorded earlier stays in the record even if it is not in `nodes`. Such a node may
    still have its data and merely be unreachable. Labs need no record, because a lab node can be queried even
    after its removal from the topology.
    """
    if workspace.topology.traits.creates_nodes:
        return
    record = load_record(workspace)
    for name, database in workspace.topology.databases.items():
        if any(node in nodes for node in database.nodes):
            current = {node: node_address(workspace, node) for node in database.nodes}
            recorded = record.get(name, {}).values()
            record[name] = {node: ip for node, ip in current.items() if node in nodes or ip in recorded}
    save_record(workspace, record)


def forget_databases(workspace: Workspace, databases: Collection[str]) -> None:
    """Forget where the data of these databases is, so that they are allowed to start empty."""
    save_record(
        workspace, {name: nodes for name, nodes in load_record(workspace).items() if name not in databases}
    )


def node_address(workspace: Workspace, node: str) -> str:
    """Return a node's address, which identifies its machine, or "" if the node is not in the topology."""
    config = workspace.topology.nodes.get(node)
    return str(config.address) if config else ""


def load_record(workspace: Workspace) -> dict[str, dict[str, str]]:
    """Return the addresses of the machines with data, by database and node.

    Raises ClusterError if the record exists, but cannot be read.
    """
    path = workspace.paths.state / FILE
    try:
        return dict(json.loads(path.read_text()))
    except FileNotFoundError:
        return {}
    except (OSError, TypeError, ValueError) as error:
        raise ClusterError(
            "the record of which machines hold the databases' data cannot be read",
            where=str(path),
            why=str(error),
            hint="check that each database in the topology still lists a node that has its data. Then delete this "
            "file, and run the same command again",
        ) from None


def save_record(workspace: Workspace, record: Mapping[str, Mapping[str, str]]) -> None:
    """Write the record if it has changed."""
    if record != load_record(workspace):
        replace(workspace.paths.state / FILE, json.dumps(record).encode())
