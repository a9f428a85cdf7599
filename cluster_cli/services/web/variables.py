"""The Ansible variables of the role `web`."""

from pathlib import Path
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE
from cluster_cli.contract.connection import Access
from cluster_cli.services.web.upstreams import upstream_tls
from cluster_cli.topology import by_node
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.model import Topology
from cluster_cli.topology.platforms import platform_of
from cluster_cli.topology.servers import ClusterTls
from cluster_cli.topology.walks import backends
from cluster_cli.topology.web import Php, Web
from cluster_cli.topology.web_hops import encrypting_balancers
from cluster_cli.topology.zabbix import WEB_STATUS_PORT


def web_vars(topology: Topology, access: Access, name: str) -> dict[str, Any]:
    """Return the role's variables for the node `name`; empty if the node runs no web server."""
    services = by_node.webs(topology).get(name)
    if not services:
        return {}
    return {
        "web_engine": next(iter(services.values())).engine,
        "web_node_name": name,
        **({"web_status_port": WEB_STATUS_PORT} if topology.zabbix else {}),
        "web_sites": [
            {
                "name": key,
                "port": web.port,
                "health_path": web.health_path,
                "site": str(resolve_path(Path(access.topology), web.site)) if web.site else "",
                "upstream": web.upstream or "",
                **({"tls_port": web.encrypted_port} if (name, web.port) in encrypting_balancers(topology) else {}),
                **upstream_vars(topology, access, web),
                **({"root": web.root} if web.root else {}),
                **({"php": php_row(topology, web.php, name, web.port)} if web.php else {}),
                **({"config": web.config} if web.config else {}),
            }
            for key, web in services.items()
        ],
    }


def upstream_vars(topology: Topology, access: Access, web: Web) -> dict[str, Any]:
    """Return the name and the CA of the application's certificate; empty if it is not verified."""
    if not (tls := upstream_tls(topology, web)):
        return {}
    authority = str(resolve_path(Path(access.topology), tls.authority)) if tls.authority else ""
    own = {"ca_file": CA_FILE} if isinstance(tls, ClusterTls) else {}
    return {"upstream_tls": {"name": tls.name, "authority": authority, **own}}


def php_user(topology: Topology, php: Php, node: str) -> str:
    """Return the account that runs a site's scripts on a node."""
    return php.user if "user" in php.model_fields_set else platform_of(topology, node).names.php_user


def php_row(topology: Topology, php: Php, node: str, port: int) -> dict[str, Any]:
    """Return the PHP settings of a site on a node, as the role expects them."""
    # Only a load balancer in mode `http` writes X-Forwarded-For. In mode `tcp`, the header is the client's word.
    proxies = {
        address_texts(topology, "cluster")[proxy]
        for _, balancer, backend in backends(topology)
        if backend.mode == "http" and (node, port) in backend.node_ports
        for proxy in balancer.nodes
    }
    return {
        **php.model_dump(mode="json"),
        "user": php_user(topology, php, node),
        "fallback": php.fallback or "",
        "proxies": sorted(proxies),
    }
