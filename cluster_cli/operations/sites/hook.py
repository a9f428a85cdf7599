"""Run the hook after the active site has changed. The hook is a program that the operator provides."""

import os
import subprocess

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.database.live import LiveDatabase, LiveShare
from cluster_cli.operations.sites.nodes import LiveSite, site_pair
from cluster_cli.services.database.status import client_addresses
from cluster_cli.services.shares.status import nfs_virtual_ip
from cluster_cli.topology.databases import DATABASE_PORT
from cluster_cli.topology.files import resolve_path

TIMEOUT_SECONDS = 300


def run_hook(live: LiveSite) -> None:
    """Run the site pair's hook, if there is one, for the active site `live`. Raises ClusterError if it fails."""
    if (name := site_pair(live).settings.hook) is None:
        return
    topology_path = live.workspace.paths.topology
    try:
        result = subprocess.run(
            [resolve_path(topology_path, name).absolute()],
            cwd=topology_path.parent,
            env=os.environ
            | (database_variables(live) if isinstance(live, LiveDatabase) else share_variables(live)),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=TIMEOUT_SECONDS,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise hook_error(live, name, str(error)) from error
    if result.returncode != 0:
        raise hook_error(
            live, name, (result.stderr or result.stdout).strip()[-300:] or f"exit code {result.returncode}"
        )
    live.report("", f"ran {name}")


def share_variables(live: LiveShare) -> dict[str, str]:
    """Return the environment variables for a share. The address is the NFS virtual IP, or "" without NFS."""
    return {
        "CLUSTER_SHARE": site_pair(live).first,
        "CLUSTER_ACTIVE": live.name,
        "CLUSTER_ADDRESS": nfs_virtual_ip(live.workspace.topology, live.share),
    }


def database_variables(live: LiveDatabase) -> dict[str, str]:
    """Return the environment variables that describe the active site (docs/how-to/second-site.md)."""
    topology = live.workspace.topology
    balancer = topology.load_balancers.get(live.database.through or "")
    node, node_port = (
        (balancer.nodes[0], live.database.ports.write) if balancer else (live.nodes[0], DATABASE_PORT)
    )
    direct_address = f"{live.host(node).address}:{node_port}"  # for a site without a virtual IP
    address, _, port = client_addresses(topology, live.database).get("write", direct_address).rpartition(":")
    return {
        "CLUSTER_DATABASE": site_pair(live).first,
        "CLUSTER_ACTIVE": live.name,
        "CLUSTER_ADDRESS": address,
        "CLUSTER_PORT": port,
    }


def hook_error(live: LiveSite, name: str, reason: str) -> ClusterError:
    """Return the error for a hook that failed."""
    hint = f"fix the hook, then run it again with: cluster site switch {live.name}"
    return ClusterError(f"{live.name} accepts writes, but the hook {name} failed", why=reason, hint=hint)
