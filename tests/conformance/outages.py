"""How long a client may wait when a node loses power."""

from collections.abc import Iterator
from typing import Any

from cluster_cli.contract.drills import DrillTarget
from tests.figures import TOLERANCE

# The seconds that the page of figures states, by the first word of the client's name.
STATED = {
    "cache": 6,
    "coordination": 2.7,
    "database": 6.6,
    "group": 7.8,
    "hdfs": 16,
    "kubernetes": 1.4,
    "s3": 8.9,
    "share": 0.4,
    "slurm": 29,
    "spark": 9.7,
}
LEAST_LIMIT = 30  # seconds; an example shares two processors with another lab and the unit tests
ANY_OUTAGE = 200  # seconds, also for the clients of other services on the lost node


def too_slow(target: DrillTarget, row: dict[str, Any]) -> Iterator[str]:
    """Yield a line for each client of a target that waited too long in a drill."""
    own = {client.name for client in target.clients}
    for client in row["clients"]:
        if client["name"] in own and (stated := STATED.get(client["name"].split()[0])):
            limit = max(LEAST_LIMIT, TOLERANCE * max(stated, target.takeover_seconds))
            if client["outage"] > limit:
                yield f"{client['name']} waited {client['outage']} s; the limit is {limit:g} s"
