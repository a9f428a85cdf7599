"""Look at and maintain Zabbix from the node of one of its servers. Usage: zabbix STEP.

prepare           create the tables, and replace the default password
servers           print the states of all servers
ready             fail unless this node's server is active or stands by
agents            print for each host why its agent is not reached
problems          print the open problems of the cluster's hosts
register MODE     make the hosts as standard input requests them, and the actions that notify the receivers; with
                  the MODE `look`, only print the changes
notify NAME ...   send an event to the receiver NAME; Zabbix runs this
"""

import json
import sys

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json
from cluster_node.base.steps import run_step
from cluster_node.zabbix import actions, hosts, notifications, schema, state
from cluster_node.zabbix.api import SETTINGS, Row, local_api

KEYS, QUERY_SECONDS = "/etc/cluster/zabbix-keys.json", 8
RECEIVERS = "/etc/zabbix/cluster-receivers.json"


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
    """Register the hosts and the receivers, and return the changes."""
    request, dry = json.load(sys.stdin), mode == "look"
    receivers = read_json(RECEIVERS)["receivers"]
    with local_api() as api:
        done = hosts.register(api, request, read_json(KEYS), dry=dry)
        return done + hosts.apply_changes(actions.changes(api, request["cluster"], receivers), dry=dry)


def notify(name: str, *values: str) -> None:
    """Send an event to a receiver."""
    settings = read_json(RECEIVERS)
    notifications.send(settings["receivers"][name], notifications.Event(settings["cluster"], *values))


def main() -> None:
    """Execute the step that the command line names."""
    steps = (prepare, servers, ready, agents, problems, register, notify)
    run_step(__doc__, {step.__name__: step for step in steps})
