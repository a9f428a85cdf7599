"""Create the initial configuration files of a node's server and Sentinel."""

from pathlib import Path
from typing import Any

from cluster_node.redis.sentinels import primary
from cluster_node.redis.settings import Settings
from cluster_node.redis.state_files import (
    SENTINEL_FILE,
    SERVER_FILE,
    monitored_primary,
    new_sentinel_lines,
    read_lines,
    server_lines,
    write_lines,
)


def missing_files(settings: Settings) -> list[str]:
    """Return the configuration files that this node needs and does not have."""
    server, sentinel = Path(settings.state, SERVER_FILE), Path(settings.sentinel_state, SENTINEL_FILE)
    nodes_by_file = {server: settings.servers, sentinel: settings.sentinels}
    return [
        str(path)
        for path, nodes in nodes_by_file.items()
        if settings.address in nodes.values() and not path.exists()
    ]


def configuration_state(settings: Settings) -> dict[str, Any]:
    """Return the facts that the role needs before it creates the configuration files.

    The result has the keys:
        missing: The configuration files that this node needs and does not have.
        used: Whether this node's server has been configured before.
        primary: The primary's address as the Sentinels report it. If no Sentinel responds, the address comes from
            this node's Sentinel file.
    """
    configured_primary = monitored_primary(read_lines(Path(settings.sentinel_state, SENTINEL_FILE)))
    return {
        "missing": missing_files(settings),
        "used": Path(settings.state, SERVER_FILE).exists(),
        "primary": primary(settings) or configured_primary,
    }


def create_files(settings: Settings, primary_address: str) -> None:
    """Write the missing configuration files."""
    for path in missing_files(settings):
        is_server = path.endswith(SERVER_FILE)
        lines = (
            server_lines([], settings, primary_address)
            if is_server
            else new_sentinel_lines(settings, primary_address)
        )
        write_lines(settings, Path(path), lines)
