"""Validate the section `zabbix`."""

from collections.abc import Iterator

from cluster_cli.contract.receivers import receiver_problems
from cluster_cli.contract.software import Software
from cluster_cli.services.zabbix.network import SECTION, SERVER
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem, did_you_mean
from cluster_cli.topology.zabbix import Zabbix

TRIGGER_SETTING = "log_bin_trust_function_creators"
# The beginnings of the parameters that the roles write.
AGENT_KEYS = ("Server", "Hostname=", "TLS", "ListenPort", "LogType", "PidFile", "ControlSocket")
SERVER_KEYS = ("DB", "HANodeName", "NodeAddress", "SourceIP", "ListenPort", "LogType", "PidFile", "SocketDir")


def check_form(_: Topology, zabbix: Zabbix) -> Iterator[Problem]:
    """Report a section with both forms or neither, and a token that would be sent in clear text."""
    if (zabbix.server is None) == (zabbix.existing is None):
        hint = "set `server` to run Zabbix on nodes of the cluster, or `existing` to use your own"
        yield Problem(SECTION, "`zabbix` needs exactly one of `server` and `existing`", hint)
    if zabbix.existing and not zabbix.existing.url.startswith("https://"):
        message = "the token and the agents' keys would be sent to Zabbix without TLS"
        yield Problem((*SECTION, "existing", "url"), message, "use https://, if need be with `authority`")


def check_database(topology: Topology, zabbix: Zabbix) -> Iterator[Problem]:
    """Report a database that the servers cannot reach, or in which they cannot create tables and triggers."""
    if not zabbix.server:
        return
    name, account, path = zabbix.server.database, zabbix.server.account, (*SERVER, "database")
    if not (database := topology.databases.get(name)):
        yield Problem(
            path, f'there is no "{name}" under databases', did_you_mean(name, topology.databases) or "add it"
        )
        return
    if len(database.nodes) > 1 and not database.through:
        message = f"{name} has no load balancer, so Zabbix cannot find the node that accepts writes"
        yield Problem(path, message, f"set `databases.{name}.through`")
    if account not in database.accounts or database.accounts[account].rights != "owner":
        hint = f"under `databases.{name}.accounts`, write: {account}: {{schemas: [zabbix], rights: owner}}"
        yield Problem(path, f"{name} has no account `{account}` that can create tables", hint)
    if str(database.settings.get(TRIGGER_SETTING)).upper() not in ("ON", "1"):
        hint = f"under `databases.{name}.settings`, write: {TRIGGER_SETTING}: true"
        yield Problem(path, f"{name} would refuse the triggers of Zabbix's tables", hint)


def check_own_lines(_: Topology, zabbix: Zabbix) -> Iterator[Problem]:
    """Report lines that set what the cluster must decide."""
    for path, text, reserved in (
        ((*SECTION, "agent_config"), zabbix.agent_config, AGENT_KEYS),
        ((*SERVER, "config"), zabbix.server.config if zabbix.server else None, SERVER_KEYS),
    ):
        for key in (line.partition("=")[0].strip() for line in (text or "").splitlines()):
            if f"{key}=".startswith(reserved):
                yield Problem(path, f"the cluster sets `{key}` itself", "remove the line")


def check_receivers(topology: Topology, zabbix: Zabbix) -> Iterator[Problem]:
    """Report missing or invalid receivers of the cluster's own server."""
    if not zabbix.server:
        return
    yield from receiver_problems(topology, SERVER, zabbix.server)
    for name in (name for name, receiver in zabbix.server.receivers.items() if receiver.config):
        hint = "use `webhook`, `email` or `slack`, or set up a media type in Zabbix's front end"
        yield Problem((*SERVER, "receivers", name, "config"), "only Alertmanager reads this format", hint)


def rules(topology: Topology) -> Iterator[Problem]:
    """Report all problems of the section."""
    for check in (check_form, check_database, check_own_lines, check_receivers):
        yield from check(topology, topology.zabbix) if topology.zabbix else ()


def software(topology: Topology) -> Iterator[Software]:
    """Yield the packages that some systems lack."""
    if zabbix := topology.zabbix:
        yield Software((), zabbix.server_nodes, "zabbix_server", "Zabbix's server")
        yield Software((), tuple(topology.nodes), "zabbix_agent", "Zabbix's agent")
