"""Build the variables of Zabbix's roles."""

from pathlib import Path
from typing import Any

from cluster_cli.contract.client_settings import balancer_values
from cluster_cli.contract.secret_names import database_account
from cluster_cli.contract.service import Cluster
from cluster_cli.services.zabbix.hosts import host_name, key_secret, wanted_hosts
from cluster_cli.services.zabbix.network import FRONT_END_PORT, server_addresses
from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.databases import DATABASE_PORT
from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.files import resolve_path
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Receiver
from cluster_cli.topology.receiver_config import SECRET_KEY
from cluster_cli.topology.site_pairs import first_site
from cluster_cli.topology.zabbix import ExistingZabbix, Zabbix, ZabbixServer


def agent_vars(topology: Topology, zabbix: Zabbix, node: str) -> dict[str, Any]:
    """Return the variables of the role `zabbix_agent`."""
    return {
        "zabbix_agent_host": host_name(topology, node),
        "zabbix_agent_servers": server_addresses(topology),
        "zabbix_agent_secret": key_secret(node),
        "zabbix_agent_config": zabbix.agent_config or "",
    }


def storage(topology: Topology, server: ZabbixServer) -> dict[str, Any]:
    """Return how the servers and the front ends reach their database."""
    database = topology.databases[server.database]
    direct = address_texts(topology, "cluster")[database.nodes[0]]
    return {
        "host": balancer_values(topology, database.through)["host"] if database.through else direct,
        "port": database.ports.write if database.through else DATABASE_PORT,
        "schema": database.accounts[server.account].schemas[0],
        "account": server.account,
        "secret": database_account(first_site(topology, server.database), server.account),
    }


def receiver_settings(receiver: Receiver) -> dict[str, Any]:
    """Return a receiver for the program on the servers. `{secret: NAME}` stands for the value of a secret."""
    row: dict[str, Any] = {"severities": list(receiver.severities), "repeat_seconds": receiver.repeat // SECOND}
    if hook := receiver.webhook:
        return row | {"webhook": {"url": hook.url or secret(hook.url_secret), "token": secret(hook.token)}}
    if slack := receiver.slack:
        return row | {"slack": {"url": secret(slack.url_secret), "channel": slack.channel or ""}}
    assert receiver.email
    return row | {"email": receiver.email.model_dump(mode="json") | {"password": secret(receiver.email.password)}}


def secret(name: str | None) -> dict[str, str] | None:
    """Return a reference to a secret, if there is one."""
    return {SECRET_KEY: name} if name else None


def server_vars(topology: Topology, server: ZabbixServer, node: str) -> dict[str, Any]:
    """Return the variables of the role `zabbix_server`."""
    addresses = address_texts(topology, "cluster")
    return {
        "zabbix_server_cluster": topology.name,
        "zabbix_server_node": node,
        "zabbix_server_nodes": list(server.nodes),
        "zabbix_server_address": address_texts(topology, "management")[node],
        "zabbix_server_front_end": f"{addresses[node]}:{FRONT_END_PORT}",
        "zabbix_server_proxies": [addresses[name] for name in topology.load_balancers[server.through].nodes],
        "zabbix_server_database": storage(topology, server),
        "zabbix_server_failover_seconds": server.failover_delay // SECOND,
        "zabbix_server_config": server.config or "",
        "zabbix_server_receivers": {name: receiver_settings(row) for name, row in server.receivers.items()},
    }


def existing_api(topology_file: Path, existing: ExistingZabbix) -> dict[str, str]:
    """Return how the control machine reaches the user's Zabbix."""
    authority = str(resolve_path(topology_file, existing.authority)) if existing.authority else ""
    return {"url": existing.url, "secret": existing.token, "authority": authority}


def hosts_vars(cluster: Cluster, zabbix: Zabbix) -> dict[str, Any]:
    """Return the variables of the role `zabbix_hosts`."""
    existing = zabbix.existing
    return {
        "zabbix_hosts_cluster": cluster.topology.name,
        "zabbix_hosts_wanted": list(wanted_hosts(cluster)),
        "zabbix_hosts_api": existing_api(Path(cluster.access.topology), existing) if existing else {},
        "zabbix_hosts_proxy": (existing and existing.proxy) or "",
    }
