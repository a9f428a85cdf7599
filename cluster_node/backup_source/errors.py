"""The error that the backup source reports to its clients."""

from cluster_node.base.errors import RefusedError


class RequestError(RefusedError):
    """Raised if a request cannot be served. `code` is the HTTP status of the response."""

    def __init__(self, reason: str, code: int = 409) -> None:
        super().__init__(reason)
        self.code = code
