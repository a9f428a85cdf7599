"""The Ansible variables of the role `web`."""

from pathlib import Path
from typing import Any

from cluster_cli.contract.connection import Access
from cluster_cli.topology import by_node
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.model import Topology


def web_vars(topology: Topology, access: Access, name: str) -> dict[str, Any]:
    """Return the role's variables for the node `name`; empty if the node runs no web server."""
    services = by_node.webs(topology).get(name)
    if not services:
        return {}
    return {
        "web_engine": next(iter(services.values())).engine,
        "web_node_name": name,
        "web_sites": [
            {
                "name": key,
                "port": web.port,
                "health_path": web.health_path,
                "site": str(resolve_path(Path(access.topology), web.site)) if web.site else "",
                "upstream": web.upstream or "",
                **({"config": web.config} if web.config else {}),
            }
            for key, web in services.items()
        ],
    }
