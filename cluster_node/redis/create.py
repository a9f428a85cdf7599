"""The first configuration of a node."""

from pathlib import Path
from typing import Any

from cluster_node.redis.sentinels import primary
from cluster_node.redis.settings import Settings
from cluster_node.redis.state_files import (
    SENTINEL,
    SERVER,
    following,
    monitored,
    read_lines,
    watching,
    write_lines,
)


def missing(settings: Settings) -> list[str]:
    """Return the configuration files that this node needs and does not have."""
    server, sentinel = Path(settings.state, SERVER), Path(settings.sentinel_state, SENTINEL)
    wanted = {server: settings.servers, sentinel: settings.sentinels}
    return [
        str(path) for path, nodes in wanted.items() if settings.address in nodes.values() and not path.exists()
    ]


def configuration_state(settings: Settings) -> dict[str, Any]:
    """Return what the role needs to know before it creates the configuration files.

    The result has the keys:
        missing: The configuration files that this node needs and does not have.
        used: Whether this node's server has been configured before.
        primary: The primary's address as the Sentinels report it. If none answers, it comes from this node's
            Sentinel file.
    """
    configured = monitored(read_lines(Path(settings.sentinel_state, SENTINEL)))
    return {
        "missing": missing(settings),
        "used": Path(settings.state, SERVER).exists(),
        "primary": primary(settings) or configured,
    }


def create(settings: Settings, chosen: str) -> None:
    """Write the missing files. `chosen` is the address of the primary."""
    for path in missing(settings):
        is_server = path.endswith(SERVER)
        lines = following([], settings, chosen) if is_server else watching(settings, chosen)
        write_lines(settings, Path(path), lines)
