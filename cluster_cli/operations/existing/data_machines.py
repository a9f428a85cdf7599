"""Record on the control machine which real (not lab) machines have the data of each database.

`cluster` does not contact a machine that was deleted from the topology. Only this record shows that such a machine
still holds data.
"""

import json
from collections.abc import Collection, Mapping
from typing import Any

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.files import replace
from cluster_cli.operations.existing.data_directory import Data
from cluster_cli.operations.existing.databases import phrase
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.problems import did_you_mean

FILE = "data-machines.json"


def check(workspace: Workspace, answers: Mapping[str, Mapping[str, Any]]) -> None:
    """Record the nodes that have data. Raises ClusterError if a database would lose all nodes with data.

    Args:
        answers: The output of on_node/databases.py by node.
    """
    data = {node: Data(**answer) for node, answer in answers.items()}
    inspected = {address(workspace, node) for node in data}
    record = stored(workspace)
    for name, database in workspace.topology.databases.items():
        seen = [data[node] for node in database.nodes if node in data]
        if not seen or any(each.joined or each.foreign for each in seen):
            continue
        left = {node: at for node, at in record.get(name, {}).items() if at not in inspected}
        if left and not any(address(workspace, node) in left.values() for node in database.nodes):
            raise left_behind(name, left)
    remember(workspace, [node for node, content in data.items() if content.joined])


def left_behind(name: str, left: Mapping[str, str]) -> ClusterError:
    """Return the error for a database whose data is on other machines. `left` has their addresses by node."""
    machines = [f"{node} ({at})" for node, at in left.items()]
    return ClusterError(
        f"database {name} would start empty, because none of its nodes has data",
        where=f"databases.{name}.nodes in the topology",
        why=f"its data was last seen on {phrase(machines)}",
        hint="nothing was changed. Add these machines back to `nodes`, and keep them until the new nodes have "
        f"the data. To start empty, for example to restore a backup, run `cluster up --start-empty {name}`",
    )


def remember(workspace: Workspace, nodes: Collection[str]) -> None:
    """Record that these nodes hold the data of their databases. Labs need no record: their nodes can be asked.

    A database's other nodes stay in the record, because an unreachable node still has its data.
    """
    if workspace.topology.is_lab:
        return
    record = stored(workspace)
    for name, database in workspace.topology.databases.items():
        if any(node in nodes for node in database.nodes):
            current = {node: address(workspace, node) for node in database.nodes}
            known = record.get(name, {}).values()
            record[name] = {node: at for node, at in current.items() if node in nodes or at in known}
    store(workspace, record)


def forget(workspace: Workspace, databases: Collection[str]) -> None:
    """Forget where the data of these databases is, so that they are allowed to start empty.

    Raises ClusterError (exit 2) if one of them is not in the topology.
    """
    known = workspace.topology.databases
    for name in databases:
        if name not in known:
            raise ClusterError(f'no database "{name}"', hint=did_you_mean(name, list(known)), code=Exit.USAGE)
    store(workspace, {name: nodes for name, nodes in stored(workspace).items() if name not in databases})


def address(workspace: Workspace, node: str) -> str:
    """Return the address of a node, which identifies its machine; empty for a node that the topology lacks."""
    found = workspace.topology.nodes.get(node)
    return str(found.address) if found else ""


def stored(workspace: Workspace) -> dict[str, dict[str, str]]:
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
            "the record of the machines that hold database data cannot be read",
            where=str(path),
            why=str(error),
            hint="check that each database in the topology still lists a node that has its data. Then delete this "
            "file, and run the same command again",
        ) from None


def store(workspace: Workspace, record: Mapping[str, Mapping[str, str]]) -> None:
    """Write the record if it has changed."""
    if record != stored(workspace):
        replace(workspace.paths.state / FILE, json.dumps(record).encode())
