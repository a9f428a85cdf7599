"""Refuse a run that would hide files, remove the active site of a share, or mix releases of GlusterFS.

If a share has two sites, the active site accepts the writes, and the passive site is a copy of it.
"""

import json
from collections.abc import Iterator

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.holdings import Loss
from cluster_cli.contract.precheck import NodeOutputs, Precheck, ValidSecrets
from cluster_cli.services.shares.variables import OLD_RELEASE, connected_nodes, mounts, pool_servers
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
            hint="nothing was changed; follow the steps in parentheses, then: cluster up",
        )


def refuse_removed_active_site(topology: Topology, answers: NodeOutputs) -> None:
    """Raise ClusterError if the active site of a share was removed from the topology, but the passive remains."""
    for name, share in topology.shares.items():
        writers = {answers[node]["writers"].get(name, name) for node in share.members if node in answers}
        if writers and not writers & topology.shares.keys():
            raise ClusterError(
                f"share {name} is only a copy of {min(writers)}, which is no longer in the topology",
                where=f"shares.{name}",
                why=f"{min(writers)} is the active site and may have newer files; nothing was changed",
                hint=f"add {min(writers)} back, run `cluster site switch {name}` (or `promote`), then remove it",
            )


def refuse_mixed_pool(topology: Topology, answers: NodeOutputs) -> None:
    """Raise ClusterError if a new node would store shares together with another release of GlusterFS.

    GlusterFS 11 cannot take over a volume's definition from GlusterFS 10, so its node cannot join or catch up
    on a missed change. Nodes that are upgraded in place have their definitions.
    """
    servers = {node: answers[node] for node in pool_servers(topology) if node in answers}
    old = [node for node, reply in servers.items() if reply["release"] == OLD_RELEASE]
    new, members = [node for node in servers if node not in old], {n for n in servers if servers[n]["is_server"]}
    if old and new and (not members.issuperset(new) or members.isdisjoint(old)):
        raise ClusterError(
            "a new node cannot store shares together with another release of GlusterFS",
            where="`nodes` and `arbiter` of section `shares` in the topology",
            why=f"GlusterFS 10 (Debian 12) is on {', '.join(old)}, and GlusterFS 11 on {', '.join(new)}; "
            "nothing was changed",
            hint="give the new nodes the system of the others. Upgrade machines later, with `cluster upgrade`",
        )


def check(topology: Topology, answers: NodeOutputs, accepted: ValidSecrets) -> None:
    """Raise ClusterError if a run would hide files, remove a share's active site, or mix releases."""
    refuse_hidden_files(topology, answers, accepted)
    refuse_removed_active_site(topology, answers)
    refuse_mixed_pool(topology, answers)


def losses(topology: Topology, answers: NodeOutputs) -> Iterator[Loss]:
    """Yield a loss if the pool must stop as a whole, to turn TLS for its management on or off."""
    servers, is_trusted = (answers.get(node) for node in pool_servers(topology)), topology.network.trusted
    if any(reply and reply["is_server"] and reply["management_tls"] == is_trusted for reply in servers):
        yield Loss(
            "shares",
            f"stop for about a minute, to turn TLS for their management {'off' if is_trusted else 'on'}. They are "
            f"mounted again on {', '.join(connected_nodes(topology))}, where programs must open their files again",
            f"{'remove' if is_trusted else 'set'} `network: {{trusted: true}}`",
        )


PRECHECK = Precheck("share_mounts.mount_points", arguments, check, losses)
