"""Run the operator's program after the writes have moved to another site."""

import os
import subprocess

from cluster_cli.base.errors import ClusterError
from cluster_cli.databases.live import Live, LiveShare
from cluster_cli.operations.sites.nodes import LiveSite, pair
from cluster_cli.services.database.status import client_addresses
from cluster_cli.services.shares.status import nfs_virtual_ip
from cluster_cli.topology.databases import DATABASE_PORT
from cluster_cli.topology.files import resolve_path

SECONDS = 300


def run_hook(live: LiveSite) -> None:
    """Run the hook of the pair for the site `live`, if there is one. Raises ClusterError if it fails."""
    if (name := pair(live).settings.hook) is None:
        return
    topology = live.workspace.paths.topology
    try:
        done = subprocess.run(
            [resolve_path(topology, name).absolute()],
            cwd=topology.parent,
            env=os.environ | (variables(live) if isinstance(live, Live) else share_variables(live)),
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            errors="replace",
            timeout=SECONDS,
            check=False,
        )
    except (OSError, subprocess.TimeoutExpired) as error:
        raise hook_error(live, name, str(error)) from error
    if done.returncode != 0:
        raise hook_error(live, name, (done.stderr or done.stdout).strip()[-300:] or f"exit code {done.returncode}")
    live.tell("", f"ran {name}")


def share_variables(live: LiveShare) -> dict[str, str]:
    """Return the environment variables for a share. The address is that of NFS, and is empty without it."""
    return {
        "CLUSTER_SHARE": pair(live).first,
        "CLUSTER_ACTIVE": live.name,
        "CLUSTER_ADDRESS": nfs_virtual_ip(live.workspace.topology, live.share),
    }


def variables(live: Live) -> dict[str, str]:
    """Return the environment variables that describe the active site (docs/how-to/second-site.md)."""
    topology = live.workspace.topology
    balancer = topology.load_balancers.get(live.database.through or "")
    node, port_there = (
        (balancer.nodes[0], live.database.ports.write) if balancer else (live.nodes[0], DATABASE_PORT)
    )
    direct = f"{live.host(node).address}:{port_there}"  # for a site without a virtual IP
    address, _, port = client_addresses(topology, live.database).get("write", direct).rpartition(":")
    return {
        "CLUSTER_DATABASE": pair(live).first,
        "CLUSTER_ACTIVE": live.name,
        "CLUSTER_ADDRESS": address,
        "CLUSTER_PORT": port,
    }


def hook_error(live: LiveSite, name: str, why: str) -> ClusterError:
    """Return the error for a hook that failed."""
    hint = f"fix it, then run it again with: cluster site switch {live.name}"
    return ClusterError(f"{live.name} takes the writes, but the hook {name} failed", why=why, hint=hint)
