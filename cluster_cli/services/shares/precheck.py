"""Refuse to mount shares over existing files, and to remove the site of a share that has its latest files."""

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


def refuse_outdated_copies(topology: Topology, answers: Answers) -> None:
    """Raise ClusterError if a share is only a copy of a site that the topology no longer has."""
    for name, share in topology.shares.items():
        writers = {answers[node]["writers"].get(name, name) for node in share.members if node in answers}
        if writers and not writers & topology.shares.keys():
            raise ClusterError(
                f"share {name} is only a copy of {min(writers)}, which is no longer in the topology",
                where=f"shares.{name}",
                why=f"{min(writers)} is the active site, and can have newer files; no node was changed",
                hint=f"add it again, run `cluster site switch {name}` or `promote`, and then remove it",
            )


def check(topology: Topology, answers: Answers, accepted: Accepted) -> None:
    """Raise ClusterError if a run would hide files."""
    refuse_hidden_files(topology, answers, accepted)
    refuse_outdated_copies(topology, answers)


PRECHECK = Precheck("share_mounts.mount_points", arguments, check)
