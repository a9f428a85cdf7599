"""The test client of the API in `cluster drill`. It runs on a node of the control plane."""

from collections.abc import Sequence

from cluster_node.base.files import read_json
from cluster_node.drill.entries import Settings, Store
from cluster_node.kubernetes.api import Api
from cluster_node.kubernetes.tools import SETTINGS

PATH, LABEL = "/api/v1/namespaces/cluster-check/configmaps", "cluster.internal/drill"
WRITE_SECONDS, READ_SECONDS = 1.0, 60.0


class Entries(Store):
    """ConfigMaps, which are written through the load balancer in the setting `endpoint`."""

    writers, back_off = 1, 0.05

    def __init__(self, settings: Settings, turn: int) -> None:
        super().__init__(settings, turn)
        self.api, self.mark = Api(settings["endpoint"], WRITE_SECONDS), f"m{settings['mark'].encode().hex()}"

    def write(self, number: int) -> None:
        """Create an object."""
        self.api.call("POST", PATH, {"metadata": {"name": f"{self.mark}-{number}", "labels": {LABEL: self.mark}}})

    def read(self, _numbers: Sequence[int]) -> list[int]:
        """Return the objects that this node's own server has."""
        rows = Api.local(read_json(SETTINGS), READ_SECONDS).items(f"{PATH}?labelSelector={LABEL}={self.mark}")
        return [int(row["metadata"]["name"].rpartition("-")[2]) for row in rows]

    def remove(self, _numbers: Sequence[int]) -> None:
        """Delete the objects of all drills."""
        self.api.seconds = READ_SECONDS
        self.api.call("DELETE", f"{PATH}?labelSelector={LABEL}")
