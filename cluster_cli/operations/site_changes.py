"""Switch, promote or rejoin all services at a site, one after the other."""

from pathlib import Path
from typing import cast

from cluster_cli.base.caller import emit, tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.events import ServiceChanged
from cluster_cli.control.commands import SiteVerb
from cluster_cli.control.operation import Request, run_operation
from cluster_cli.control.table import find_site_targets
from cluster_cli.render.workspace import Workspace


def change_site(cluster: Path, site: str, request: Request) -> list[ServiceChanged]:
    """Run a command on each service that `site` names, and return the results. Raises ClusterError on failure.

    A promotion continues after a failure, so that the remaining services get a writable site. It stops at once
    only if the user does not confirm, or if another run holds the lock.
    """
    targets = find_site_targets(Workspace.open(cluster), cast("SiteVerb", request.verb), site)
    continues = request.verb == "site-promote" and len(targets) > 1
    results, failures = [], {}
    for target in targets:
        try:
            results.append(ServiceChanged(run_operation(target, request).document(request.verb)))
            emit(results[-1])
        except ClusterError as error:
            if not continues or error.code not in (Exit.FAILED, Exit.UNREACHABLE):
                raise
            tell(f"error: {error}")
            failures[target.live.name] = error
    if failures:
        first, *_ = errors = failures.values()
        why = "; ".join(error.what for error in errors)
        raise ClusterError(
            f"the command failed for {', '.join(failures)}", why=why, hint=first.hint, code=first.code
        )
    return results
