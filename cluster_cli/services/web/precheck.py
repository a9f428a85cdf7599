"""Name the files and scripts that a run would take offline, on a node where nothing has limited them so far."""

import json
from collections.abc import Collection, Iterator
from pathlib import PurePosixPath

from cluster_cli.contract.certificate_files import CA_FILE
from cluster_cli.contract.holdings import Loss
from cluster_cli.contract.precheck import Local, NodeOutputs, Precheck
from cluster_cli.services.web.holdings import PAGES
from cluster_cli.services.web.pages import site_files
from cluster_cli.services.web.servers import server
from cluster_cli.services.web.upstreams import upstream_tls
from cluster_cli.services.web.variables import php_user
from cluster_cli.topology import by_node
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.model import Topology
from cluster_cli.topology.platforms import names_of
from cluster_cli.topology.servers import ClusterTls
from cluster_cli.topology.sources import host_and_port
from cluster_cli.topology.web import Web

MAX_NAMED = 5


def arguments(topology: Topology, node: str) -> list[str]:
    """Return the node's sites, for cluster_node/web/existing.py."""
    sites = {
        name: {
            "root": web.root or f"{PAGES}/{name}",
            "copied": bool(web.site),
            "php_user": php_user(topology, web.php, node) if web.php and not web.php.scripts else "",
            "upstream": upstream_to_try(topology, web, node),
        }
        for name, web in by_node.webs(topology).get(node, {}).items()
    }
    return [json.dumps(sites)]


def upstream_to_try(topology: Topology, web: Web, node: str) -> dict[str, object]:
    """Return how a node verifies a site's upstream; empty if it does not, or if the user has named the CA."""
    if not (tls := upstream_tls(topology, web)) or tls.authority:
        return {}
    host, port = host_and_port(url := (web.upstream or "").rstrip("/"))
    config = server(names_of(topology, [node]), web.engine).config
    ca_file = CA_FILE if isinstance(tls, ClusterTls) else None
    return {"url": url, "host": host, "port": port, "name": tls.name, "ca_file": ca_file, "config": config}


def reported(outputs: NodeOutputs, site: str, key: str) -> set[str]:
    """Return the files of a site that any node reports under a key."""
    return {file for output in outputs.values() for file in output.get(site, {}).get(key, ())}


def listed(files: Collection[str]) -> str:
    """Return the first files, and how many more there are."""
    more = len(files) - MAX_NAMED
    return ", ".join(sorted(files)[:MAX_NAMED]) + (f" and {more} more" if more > 0 else "")


def refused_scripts(topology: Topology, outputs: NodeOutputs) -> Iterator[Loss]:
    """Yield a loss for each site with scripts that run now, and that PHP's account can write."""
    for name, web in topology.web.items():
        patterns, found = web.php.writable_scripts if web.php else (), reported(outputs, name, "writable")
        if scripts := [it for it in found if not any(map(PurePosixPath(it).full_match, patterns))]:
            yield Loss(
                f"web.{name}.php",
                f"has scripts that PHP's account can write, which will no longer run: {listed(scripts)}",
                "give them to root, or list them in `writable_scripts`",
            )


def refused_upstreams(topology: Topology, outputs: NodeOutputs) -> Iterator[Loss]:
    """Yield a loss for each site that would stop working when it begins to verify its upstream."""
    for name in topology.web:
        if faults := reported(outputs, name, "unverified"):
            yield Loss(
                f"web.{name}.upstream",
                f"has a certificate that will be refused, so all requests will fail: {listed(faults)}",
                "set `upstream_tls: {authority: FILE}`, or `upstream_tls: {verify: false}`",
            )


def losses(topology: Topology, outputs: NodeOutputs) -> tuple[Loss, ...]:
    """Return the losses that need no local files."""
    return (*refused_scripts(topology, outputs), *refused_upstreams(topology, outputs))


def leftover_pages(topology: Topology, local: Local, outputs: NodeOutputs) -> Iterator[Loss]:
    """Yield a loss for each site whose nodes serve files that look like copies, and that `site` lacks."""
    for name, web in topology.web.items():
        found = reported(outputs, name, "unrecorded")
        if web.site and found and (files := found - site_files(resolve_path(local.path, web.site)).keys()):
            yield Loss(
                f"web.{name}.site",
                f"lacks files that the nodes serve, which will be set aside: {listed(files)}",
                f"copy them from {PAGES}/{name} into {web.site}",
            )


PRECHECK = Precheck("web.existing", arguments, losses=losses, local_losses=leftover_pages)
