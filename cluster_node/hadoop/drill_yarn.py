"""The test client of YARN in `cluster drill`. It asks for the ID of a new job, as each submission does first."""

from urllib.parse import urlencode

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.drill.entries import Store
from cluster_node.hadoop.connections import SETTINGS, as_user
from cluster_node.hadoop.pages import read_page

REQUEST = "/ws/v1/cluster/apps/new-application?"


class Entries(Store):
    """Requests to the ResourceManagers. After a failure, the other one is asked first."""

    writers, pause = 1, 0.25

    def write(self, _number: int) -> None:
        """Get an ID. Only the active ResourceManager gives one."""
        addresses = list(read_json(SETTINGS)["nodes"]["resourcemanager"].values())
        addresses = addresses[self.turn % 2 :] + addresses[: self.turn % 2]
        request = REQUEST + urlencode(as_user("yarn"))
        if not any(read_page(address, "resourcemanager", request, "POST") for address in addresses):
            raise RefusedError("no ResourceManager accepts a job")
