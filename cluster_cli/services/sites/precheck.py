"""Refuse to use a database or a share as a second site if it already has data of its own."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.precheck import NodeOutputs, Precheck, ValidSecrets
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import Pair, all_pairs, site_nodes


def refuse_existing_data(topology: Topology, answers: NodeOutputs, _accepted: ValidSecrets) -> None:
    """Raise ClusterError if a new second site has data.

    A second site becomes a copy of the first site. Without this check, the clients of the second site would find
    the first site's data in place of their own.
    """
    for pair in all_pairs(topology):
        for node in site_nodes(topology, pair, pair.second):
            if node in answers and (data := describe_existing_data(pair, answers, node)):
                raise ClusterError(
                    f"{pair.second} has data of its own, so it cannot become the second site of {pair.first}",
                    where=".".join(map(str, pair.path)),
                    why=f"{node} has {data}; no node was changed",
                    hint=f"set `second_site` on the {pair.kind} that is new and empty",
                )


def describe_existing_data(pair: Pair, answers: NodeOutputs, node: str) -> str:
    """Describe the data that a node has from before its site became a second site; "" if there is none."""
    reply = answers[node]
    if pair.is_share:
        return "files in this share" if pair.second in reply["shares"] else ""
    return f"tables in {', '.join(reply['schemas'])}" if reply["schemas"] and not reply["paired"] else ""


PRECHECK = Precheck("sites.existing", lambda _topology, _node: (), refuse_existing_data)
