"""Remember which renamed data directory belongs to a removed service, so that it returns with the service."""

import os
from pathlib import Path

from cluster_node.base.data_unit import rename_data


def link(data: Path, service: str) -> Path:
    """Return the symbolic link to the data that a service had in `data` when it was removed."""
    return data.with_name(f"removed-{service}")


def remember(data: Path, service: str, renamed: str) -> None:
    """Record that a service's data has been renamed. `renamed` is "" if there was no data."""
    if renamed:
        forget(data, service)
        link(data, service).symlink_to(renamed)


def forget(data: Path, service: str) -> None:
    """Never bring the earlier data of a service back. The data itself stays."""
    link(data, service).unlink(missing_ok=True)


def has_data(data: Path, service: str) -> bool:
    """Return whether this node has the data from before the service was removed."""
    return link(data, service).is_dir()


def bring_back(data: Path, service: str) -> None:
    """Put the data from before the service's removal in place. The server must be stopped."""
    earlier = link(data, service).resolve()
    rename_data(data)
    os.rename(earlier, data)
    forget(data, service)
