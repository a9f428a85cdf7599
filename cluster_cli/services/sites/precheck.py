"""Refuse to use a database or a share as a second site if it already has data of its own."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.precheck import Accepted, Answers, Precheck
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import Pair, all_pairs, site_nodes


def refuse_own_data(topology: Topology, answers: Answers, _accepted: Accepted) -> None:
    """Raise ClusterError if a new second site has data, because its clients would get that of the first site."""
    for pair in all_pairs(topology):
        for node in site_nodes(topology, pair, pair.second):
            if node in answers and (data := own_data(pair, answers, node)):
                raise ClusterError(
                    f"{pair.second} has data of its own, so it cannot become the second site of {pair.first}",
                    where=".".join(map(str, pair.path)),
                    why=f"{node} has {data}; no node was changed",
                    hint=f"set `second_site` on the {pair.kind} that is new and empty",
                )


def own_data(pair: Pair, answers: Answers, node: str) -> str:
    """Return a description of a node's data if it has never belonged to two sites; otherwise an empty text."""
    answer = answers[node]
    if pair.is_share:
        return "files in it" if pair.second in answer["shares"] else ""
    return f"tables in {', '.join(answer['schemas'])}" if answer["schemas"] and not answer["paired"] else ""


PRECHECK = Precheck("sites.existing", lambda _topology, _node: (), refuse_own_data)
