"""Refuse to mount shares over existing files."""

import json

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.precheck import Accepted, Answers, Precheck
from cluster_cli.services.shares.variables import mounts
from cluster_cli.topology.model import Topology


def arguments(topology: Topology, node: str) -> list[str]:
    """Return the mount points of a node for the program that checks them."""
    return [json.dumps({path: name for name, (path, _) in mounts(topology, node).items()})]


def refuse_hidden_files(_topology: Topology, answers: Answers, _accepted: Accepted) -> None:
    """Raise ClusterError if a mount point cannot be used."""
    found = [f"{node}: {problem}" for node, answer in answers.items() for problem in answer["problems"]]
    nodes = [node for node, answer in answers.items() if answer["problems"]]
    if found:
        raise ClusterError(
            f"a share cannot be mounted on {nodes[0] if len(nodes) == 1 else f'{len(nodes)} nodes'}",
            where="`mount` of section `shares` in the topology",
            why="\n         ".join(found),
            hint="no node was changed; follow the steps in parentheses, then: cluster up",
        )


PRECHECK = Precheck("share_mounts.mount_points", arguments, refuse_hidden_files)
