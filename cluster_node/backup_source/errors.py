"""The error that a client of the service gets."""

from cluster_node.base.errors import RefusedError


class RequestError(RefusedError):
    """A request cannot be answered. `code` is the HTTP status of the response."""

    def __init__(self, reason: str, code: int = 409) -> None:
        super().__init__(reason)
        self.code = code
