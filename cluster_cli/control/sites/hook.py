"""Run the hook after the active site has changed. The hook is a program that the operator provides."""

import os
import subprocess

from cluster_cli.base.errors import ClusterError
from cluster_cli.control.sites.nodes import site_pair
from cluster_cli.control.sites.site import LiveSite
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
            env=os.environ | live.hook_variables(),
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


def hook_error(live: LiveSite, name: str, reason: str) -> ClusterError:
    """Return the error for a hook that failed."""
    hint = f"fix the hook, then run it again with: cluster site switch {live.name}"
    return ClusterError(f"{live.name} accepts writes, but the hook {name} failed", why=reason, hint=hint)
