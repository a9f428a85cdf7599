"""Look at and maintain Zabbix from the node of one of its servers. Usage: zabbix STEP.

prepare           create the tables, and replace the default password
servers           print the states of all servers
ready             fail unless this node's server is active or stands by
agents            print for each host why its agent is not reached
problems          print the open problems of the cluster's hosts
register MODE     make the hosts as standard input requests them; with the MODE `look`, only print the changes
"""

import json
import sys

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.steps import run_step
from cluster_node.zabbix import hosts, schema, state
from cluster_node.zabbix.api import SETTINGS, Row, local_api

KEYS, QUERY_SECONDS = "/etc/cluster/zabbix-keys.json", 8


def prepare() -> list[str]:
    """Prepare the database, and return the changes."""
    return schema.prepare(read_json(SETTINGS))


def servers() -> Row:
    """Return the states of all servers."""
    with local_api(QUERY_SECONDS) as api:
        return {"servers": state.servers(api)}


def ready() -> None:
    """Raise RefusedError unless this node's server works."""
    if (found := servers()["servers"].get(read_json(SETTINGS)["node"])) not in ("active", "standby"):
        raise RefusedError(f"this node's server is {found or 'not registered'}")


def agents() -> dict[str, str]:
    """Return why agents are not reached."""
    with local_api(QUERY_SECONDS) as api:
        return state.agents(api, read_json(SETTINGS)["cluster"])


def problems() -> list[Row]:
    """Return the open problems."""
    with local_api(QUERY_SECONDS) as api:
        return state.problems(api, read_json(SETTINGS)["cluster"])


def register(mode: str) -> list[str]:
    """Register the hosts, and return the changes."""
    with local_api() as api:
        return hosts.register(api, json.load(sys.stdin), read_json(KEYS), dry=mode == "look")


def main() -> None:
    """Execute the step that the command line names."""
    run_step(__doc__, {step.__name__: step for step in (prepare, servers, ready, agents, problems, register)})
