"""Errors that a program reports to its caller."""


class RefusedError(Exception):
    """Raised if a program refuses a request. The message states the reason."""


class BusyError(RefusedError):
    """Raised if a request is refused because another process holds a lock."""
