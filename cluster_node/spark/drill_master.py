"""The test client of Spark's masters in `cluster drill`. It measures how long no new job could start."""

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.drill.entries import Settings, Store
from cluster_node.spark.pages import SETTINGS, read_page

SECONDS = 2.0


class Entries(Store):
    """Questions to one master. After a failure, the next turn asks the next master."""

    writers, pause = 1, 0.25

    def __init__(self, settings: Settings, turn: int) -> None:
        super().__init__(settings, turn)
        self.own = read_json(SETTINGS)
        self.address = self.own["masters"][turn % len(self.own["masters"])]

    def write(self, _number: int) -> None:
        """Raise RefusedError unless the master is active and has a worker."""
        page = read_page(self.own, "master", self.address, SECONDS)
        if page.get("status") != "ALIVE" or not page["aliveworkers"]:
            raise RefusedError(f"{self.address} is no active master with workers")
