"""Read the states of Zabbix's servers, and the problems of a cluster's hosts."""

import time
from typing import Any

from cluster_node.zabbix.api import Row, owned_by

SERVER_STATES = ("standby", "stopped", "unavailable", "active")
SILENT_SECONDS = 20  # a server writes to the database every five seconds
SEVERITIES = {"2": "warning", "3": "average", "4": "high", "5": "disaster"}  # without mere information


def servers(api: Any) -> dict[str, str]:
    """Return the state of each server. One that has died keeps its state in Zabbix until another notices."""
    states = {}
    for row in api.hanode.get(output=["name", "status", "lastaccess"]):
        state, is_silent = SERVER_STATES[int(row["status"])], time.time() - int(row["lastaccess"]) > SILENT_SECONDS
        states[row["name"]] = "unavailable" if is_silent and state != "stopped" else state
    return states


def agents(api: Any, cluster: str) -> dict[str, str]:
    """Return for each host why the server does not reach its agent; "" if it does, or if the host is disabled."""
    fields = {"output": ["host", "status"], "selectInterfaces": ["type", "available", "error"]}
    return {
        host["host"]: "" if row["available"] == "1" or host["status"] == "1" else row["error"] or "not asked yet"
        for host in api.host.get(tags=owned_by(cluster), **fields)
        for row in host["interfaces"]
        if row["type"] == "1"
    }


def problems(api: Any, cluster: str) -> list[Row]:
    """Return the open problems as the front end lists them: none of disabled hosts, or behind another problem."""
    hosts = [row["hostid"] for row in api.host.get(output=["hostid"], tags=owned_by(cluster))]
    found = api.problem.get(hostids=hosts, severities=list(SEVERITIES), source=0, object=0) if hosts else []
    ids = sorted({row["objectid"] for row in found})
    options = {"output": ["triggerid"], "selectHosts": ["host"], "monitored": True, "skipDependent": True}
    host_of = {row["triggerid"]: row["hosts"][0]["host"] for row in api.trigger.get(triggerids=ids, **options)}
    return [
        {
            "host": host_of[row["objectid"]],
            "name": row["name"],
            "severity": SEVERITIES[row["severity"]],
            "clock": int(row["clock"]),
            "suppressed": row["suppressed"] == "1",
            "page": f"tr_events.php?triggerid={row['objectid']}&eventid={row['eventid']}",
        }
        for row in found
        if row["objectid"] in host_of
    ]
