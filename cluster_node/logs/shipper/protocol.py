"""The interface that elasticsearch.py and loki.py implement."""

from collections.abc import Mapping, Sequence
from typing import Any
from typing import Protocol as Interface

from cluster_node.logs.shipper.record import Record

Settings = Mapping[str, Any]  # the settings of one endpoint, plus the name of the cluster


class Protocol(Interface):
    """A module that implements the API of one kind of endpoint."""

    PATH: str
    CONTENT_TYPE: str

    def headers(self, settings: Settings, /) -> dict[str, str]:
        """Return the additional HTTP headers that the API needs."""

    def body(self, settings: Settings, records: Sequence[Record], /) -> bytes:
        """Return the body of a request with these records."""

    def parse_refusals(self, settings: Settings, status: int, text: str, /) -> tuple[int, str]:
        """Return how many records the endpoint will never accept, and why.

        Raises NotAcceptedError if the whole request must be sent again.
        """
