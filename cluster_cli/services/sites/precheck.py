"""Refuse to use a database as a second site if it already has data of its own."""

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.precheck import Accepted, Answers, Precheck
from cluster_cli.topology.model import Topology
from cluster_cli.topology.site_pairs import pairs


def refuse_own_data(topology: Topology, answers: Answers, _accepted: Accepted) -> None:
    """Raise ClusterError if a new second site has tables, because its clients would be sent to the first site."""
    for pair in pairs(topology).values():
        for node in topology.databases[pair.second].nodes:
            if (answer := answers.get(node)) and answer["schemas"] and not answer["paired"]:
                raise ClusterError(
                    f"{pair.second} has data of its own, so it cannot become the second site of {pair.first}",
                    where=f"databases.{pair.second}.second_site",
                    why=f"{node} has tables in {', '.join(answer['schemas'])}; no node was changed",
                    hint="set `second_site` on the database that is new and empty",
                )


PRECHECK = Precheck("sites.existing", lambda _topology, _node: (), refuse_own_data)
