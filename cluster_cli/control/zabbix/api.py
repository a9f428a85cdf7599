"""Read Zabbix's problems as alerts, and disable the hosts of a cluster that is removed."""

from contextlib import AbstractContextManager
from datetime import UTC, datetime
from typing import Any

from cluster_cli.base.caller import tell
from cluster_cli.base.counts import count
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.nodes.collect import collect_all
from cluster_cli.nodes.monitoring import CONNECT_SECONDS, failure_reason
from cluster_cli.render.workspace import Workspace
from cluster_cli.services.monitoring.firing_alerts import AlertRow
from cluster_cli.services.zabbix.hosts import host_name
from cluster_cli.services.zabbix.status import front_end_url
from cluster_cli.services.zabbix.variables import existing_api
from cluster_cli.topology.monitoring import CRITICAL
from cluster_cli.topology.zabbix import ExistingZabbix
from cluster_node.base.errors import RefusedError
from cluster_node.zabbix import state
from cluster_node.zabbix.api import COMMAND, Row, connect
from cluster_node.zabbix.hosts import register

SECONDS = 20


def unreachable(where: str, why: str, hint: str) -> ClusterError:
    """Return the error that Zabbix could not be asked."""
    return ClusterError(
        "Zabbix could not be asked for its problems", where=where, why=why, hint=hint, code=Exit.UNREACHABLE
    )


def from_own(workspace: Workspace) -> list[Row]:
    """Return the problems that any front end of the cluster reads from the database."""
    work = [(host, {"": f"{COMMAND} problems"}) for host in workspace.inventory.group("zabbix_server")]
    results = collect_all(work, timeout=2 * SECONDS, connect_seconds=CONNECT_SECONDS)
    replies = {node: outcomes[""] for node, outcomes in results.items()}
    node = min(replies, key=lambda name: replies[name].rc)
    if replies[node].rc:
        raise unreachable(node, failure_reason(replies[node]), "see: cluster status")
    return list(replies[node].json([]))


def existing_connection(workspace: Workspace, existing: ExistingZabbix) -> AbstractContextManager[Any]:
    """Return a connection to the API of the user's Zabbix. Raises ClusterError if the token cannot be read."""
    from cluster_cli.security.secrets.store import Secrets  # slow to import

    token = Secrets.open(workspace.paths.secrets, workspace.topology.name).entry(existing.token).value
    return connect(existing.url, token, existing_api(workspace.paths.topology, existing)["authority"], SECONDS)


def from_existing(workspace: Workspace, existing: ExistingZabbix) -> list[Row]:
    """Return the problems of the cluster's hosts in the user's Zabbix."""
    try:
        with existing_connection(workspace, existing) as api:
            return state.problems(api, workspace.topology.name)
    except RefusedError as error:
        raise unreachable(existing.url, str(error), "check `zabbix.existing` and its token") from None


def alert_row(problem: Row, node: str, url: str) -> AlertRow:
    """Return a problem as an alert. Its runbook is its page in the front end."""
    return {
        "name": "Zabbix",
        "severity": CRITICAL if problem["severity"] in ("high", "disaster") else "warning",
        "state": "silenced" if problem["suppressed"] else "firing",
        "since": datetime.fromtimestamp(problem["clock"], UTC).isoformat(),
        "summary": f"{node}: {problem['name']}",
        "check": "",
        "action": "",
        "runbook": f"{url.removesuffix('api_jsonrpc.php').rstrip('/')}/{problem['page']}",
        "labels": {"instance": node, "host": problem["host"], "zabbix_severity": problem["severity"]},
        "told_by": ["zabbix"],
    }


def zabbix_alerts(workspace: Workspace) -> tuple[dict[str, dict[str, str]], list[AlertRow]]:
    """Return no watchers, and the problems as alerts. Raises ClusterError (exit 4) if Zabbix does not respond."""
    topology = workspace.topology
    existing = topology.zabbix.existing if topology.zabbix else None
    problems = from_existing(workspace, existing) if existing else from_own(workspace)
    url = existing.url if existing else front_end_url(topology)
    nodes = {host_name(topology, node): node for node in topology.nodes}
    return {}, [alert_row(row, nodes.get(row["host"]) or row["host"], url) for row in problems]


def disable_hosts(workspace: Workspace) -> None:
    """Disable the cluster's hosts in the user's Zabbix, so that they raise no problems. Failures are told."""
    zabbix, request = workspace.topology.zabbix, {"cluster": workspace.topology.name, "hosts": [], "proxy": ""}
    if not zabbix or not zabbix.existing:
        return
    try:
        with existing_connection(workspace, zabbix.existing) as api:
            changes = register(api, request, {}, dry=False)
    except (ClusterError, RefusedError) as error:
        reason = error.what if isinstance(error, ClusterError) else error
        tell(f"Disable the cluster's hosts in Zabbix yourself, because {reason}")
    else:
        tell(f"Disabled {count(len(changes), 'host')} in Zabbix, which keeps their history.")
