"""Refuse a run that would take over another Hadoop, or stop servers that HDFS still needs."""

from collections.abc import Iterator

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.holdings import Loss
from cluster_cli.contract.members import majority
from cluster_cli.contract.precheck import NodeOutputs, Precheck, ValidSecrets
from cluster_cli.services.hadoop.network import trusted_nodes
from cluster_cli.topology.hadoop import Hadoop
from cluster_cli.topology.kerberos import realm
from cluster_cli.topology.model import Topology


def arguments(topology: Topology, node: str) -> list[str]:
    """Return the directories in which the node is to store blocks."""
    return list(topology.hadoop.directories) if topology.hadoop and node in topology.hadoop.datanodes else []


def check(topology: Topology, answers: NodeOutputs, _secrets: ValidSecrets) -> None:
    """Raise ClusterError if the run would do harm."""
    if not (hadoop := topology.hadoop):
        return
    for node in trusted_nodes(topology, hadoop):
        if foreign := answers.get(node, {}).get("foreign"):
            raise ClusterError(
                f"{node} has files that Hadoop would take over",
                why=f"`cluster` did not write {' and '.join(foreign)}; nothing was changed",
                hint="move them away, or use another machine or other `hadoop.directories`",
            )
    serving = {node for answer in answers.values() for node in answer["datanodes"]}
    if leaving := sorted(serving - {*hadoop.datanodes}):
        raise ClusterError(
            f"{leaving[0]} has left `hadoop.datanodes`, but was not decommissioned",
            why="it may have the last copy of a block; nothing was changed",
            hint=f"put it back, then: cluster node remove {leaving[0]}. "
            f"This needs {hadoop.replication} other DataNodes that are not drained",
        )
    check_metadata_stays(hadoop, answers)


def check_metadata_stays(hadoop: Hadoop, answers: NodeOutputs) -> None:
    """Raise ClusterError if too few of the listed nodes have the metadata that running servers have now."""
    for server, nodes, needed in (
        ("namenode", hadoop.namenodes, 1),
        ("journalnode", hadoop.journalnodes, majority(hadoop.journalnodes)),
    ):
        present = {node for node, answer in answers.items() if server in answer["servers"]}
        new = {*nodes} & answers.keys() - present
        if (leaving := sorted(present - {*nodes})) and len(nodes) - len(new) < needed:
            raise ClusterError(
                f"HDFS would stop without {' and '.join(leaving)}",
                why=f"too few nodes of `hadoop.{server}s` have the metadata; nothing was changed",
                hint="put them back, and exchange one node at a time",
            )


def losses(topology: Topology, answers: NodeOutputs) -> Iterator[Loss]:
    """Yield a loss if all servers must stop, because they get another realm, or their first one, or none."""
    wanted = realm(topology)
    if topology.hadoop and (present := {answer["realm"] for answer in answers.values()} - {None, wanted}):
        clients = sorted({client for answer in answers.values() for client in answer["clients"]})
        change = f"changes to the realm {wanted}" if wanted else "is turned off"
        demand = "; users then need an entry in `users`, and a ticket" if wanted and "" in present else ""
        yield Loss(
            "hadoop.kerberos",
            f"{change}, so all servers stop together, and running jobs end. Files and owners stay{demand}"
            + (f". Connected now: {', '.join(clients)}" if clients else ""),
            "set `kerberos: {enabled: false}`" if "" in present else f"keep the realm {min(present)}",
        )


PRECHECK = Precheck("hadoop.existing", arguments, check, losses)
