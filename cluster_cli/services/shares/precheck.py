"""Refuse a run that would mount a share over existing files, or would remove the active site of a share.

If a share has two sites, the active site accepts the writes, and the passive site is a copy of it.
"""

import json

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.precheck import NodeOutputs, Precheck, ValidSecrets
from cluster_cli.services.shares.variables import mounts
from cluster_cli.topology.model import Topology


def arguments(topology: Topology, node: str) -> list[str]:
    """Return the argument for the precheck program: a JSON object that maps each mount point to its share."""
    return [json.dumps({path: name for name, (path, _) in mounts(topology, node).items()})]


def refuse_hidden_files(_topology: Topology, answers: NodeOutputs, _accepted: ValidSecrets) -> None:
    """Raise ClusterError if a mount point cannot be used."""
    problems = [f"{node}: {problem}" for node, reply in answers.items() for problem in reply["problems"]]
    nodes = [node for node, reply in answers.items() if reply["problems"]]
    if problems:
        raise ClusterError(
            f"a share cannot be mounted on {nodes[0] if len(nodes) == 1 else f'{len(nodes)} nodes'}",
            where="`mount` of section `shares` in the topology",
            why="\n         ".join(problems),
            hint="no node was changed; follow the steps in parentheses, then: cluster up",
        )


def refuse_removed_active_site(topology: Topology, answers: NodeOutputs) -> None:
    """Raise ClusterError if the active site of a share was removed from the topology, but the passive remains."""
    for name, share in topology.shares.items():
        writers = {answers[node]["writers"].get(name, name) for node in share.members if node in answers}
        if writers and not writers & topology.shares.keys():
            raise ClusterError(
                f"share {name} is only a copy of {min(writers)}, which is no longer in the topology",
                where=f"shares.{name}",
                why=f"{min(writers)} is the active site and may have newer files; no node was changed",
                hint=f"add {min(writers)} back, run `cluster site switch {name}` (or `promote`), then remove it",
            )


def check(topology: Topology, answers: NodeOutputs, accepted: ValidSecrets) -> None:
    """Raise ClusterError if a run would hide files, or would remove the active site of a share."""
    refuse_hidden_files(topology, answers, accepted)
    refuse_removed_active_site(topology, answers)


PRECHECK = Precheck("share_mounts.mount_points", arguments, check)
