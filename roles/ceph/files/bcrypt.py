"""Written by cluster. Stands in for bcrypt, which cannot be loaded in the subinterpreters of Ceph's manager.

All modules of the manager import bcrypt, but only the dashboard calls it.
"""


def __getattr__(name: str) -> None:
    """Fail, so that no password is ever accepted or stored without a hash."""
    raise AttributeError(f"bcrypt.{name} is not available in Ceph's manager on this system")
