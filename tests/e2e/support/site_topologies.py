"""Topologies of labs with a database at two sites."""

from .command import CHECKOUT

EXAMPLE = CHECKOUT / "inventories/two-sites"
SMALL = """
name: e2e-sites
provider: podman
lab: {distance: {round_trip: 20ms}}
network: {subnet: 10.89.151.0/24}
nodes:
  east[1:3]: {site: east}
  west[1:3]: {site: west}
  witness1: {site: north}
load_balancers:
  east: {nodes: [east3, east2], virtual_ips: [{address: 10.89.151.100}]}
  west: {nodes: [west3, west2], virtual_ips: [{address: 10.89.151.101}]}
databases:
  main:
    nodes: [east1, east2]
    arbiter: east3
    through: east
    ports: {write: 3316, read: 3317}
    schemas: [shop]
    accounts: {shop: {schemas: [shop], rights: owner}}
  main-west:
    second_site: {of: main, witness: witness1, hook: announce.sh}
    nodes: [west1, west2]
    arbiter: west3
    through: west
"""
MODES = {
    "galera": ("mariadb", "galera"),
    "group": ("mysql", "group_replication"),
    "replicas": ("mariadb", "replication"),
    "mysql": ("mysql", "replication"),
}
BACKUP = "backup: {nodes: [witness1], schedule: {binlogs: 10s, jitter: 0s}}\n"


def example_with(name: str) -> str:
    """Return the example topology with the engine and mode of MODES[name], and with backups of both sites."""
    (engine, mode), number = MODES[name], 160 + list(MODES).index(name)
    text = (EXAMPLE / "topology.yml").read_text().replace("name: two-sites", f"name: e2e-sites-{name}")
    text = text.replace("10.89.50.", f"10.89.{number}.")
    text = text.replace("\n  main:\n", f"\n  main:\n    engine: {engine}\n    mode: {mode}\n")
    return (text.replace("{site: ", "{release: sid, site: ") if engine == "mysql" else text) + BACKUP
