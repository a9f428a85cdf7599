"""Render the files that the roles for web servers, load balancers, databases, backups and exporters write.

Ansible's plugin loader can be set up only once in a process, so `rendered` runs this module as a program.
"""

import json
import subprocess
import sys
from collections.abc import Iterator
from functools import cache
from typing import Any

from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import init_plugin_loader, lookup_loader
from ansible.template import Templar

from cluster_cli.base.paths import PACKAGE
from cluster_cli.contract.connection import NO_PATHS
from cluster_cli.contract.host import Host
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from tests.paths import ROOT

TOPOLOGY = """
name: systems
provider: existing
network: {subnet: 192.0.2.0/24}
nodes:
  NODES
  watch: {address: 192.0.2.99, release: trixie}
load_balancers:
  edge:
    nodes: [n2, n3]
    virtual_ips: [{address: 192.0.2.100}]
    frontends: {shop: {bind: 443, backend: shop, tls: {}}}
    backends: {shop: {nodes: [n1], port: 8080}}
  inner:
    engine: nginx
    nodes: [n4]
    frontends: {blog: {bind: 443, backend: blog, tls: {}}, raw: {bind: 81, mode: tcp, backend: raw}}
    backends: {blog: {nodes: [n5], port: 8080}, raw: {nodes: [n5], port: 8080, mode: tcp}}
web:
  shop: {nodes: [n1], engine: apache, port: 8080, root: /srv/shop, php: {extensions: [mysql]}}
  api: {nodes: [n1], engine: apache, port: 8081, upstream: "grpc://127.0.0.1:9000"}
  blog: {nodes: [n5], port: 8080, root: /srv/blog, php: {}}
databases:
  main: {nodes: [n1, n2], arbiter: n3, through: edge, ports: {write: 3316, read: 3317}, standby: {n11: 1h}}
  pair: {mode: replication, nodes: [n4, n5], settings: {default_time_zone: Europe/Athens}}
  group: {engine: mysql, mode: group_replication, nodes: [n6, n7, n8], backup: {enabled: false}}
  other: {engine: mysql, mode: replication, nodes: [n9, n10], backup: {enabled: false}}
backup: {nodes: [n3]}
monitoring: {nodes: [watch], receivers: none}
""".replace("NODES", "\n  ".join(f"n{i}: {{address: 192.0.2.{i}}}" for i in range(1, 12)))
# The node whose files are rendered, for each list of tasks.
TASKS = {
    "web/apache/configure": "n1",
    "web/nginx/configure": "n5",
    "web/php": "n1",
    "haproxy/configure": "n3",
    "keepalived/configure": "n3",
    "nginx/configure": "n4",
    "galera/configure": "n1",
    "garbd/configure": "n3",
    "replication/configure": "n4",
    "replication/configure#mysql": "n9",
    "group_replication/configure": "n6",
    "standby/configure": "n11",
    "backup/configure": "n3",
    "backup_source/configure": "n1",
    "mysqld_exporter/configure": "n1",
    "node_exporter/configure": "n1",
}
File = dict[str, str]


@cache
def rendered(release: str) -> dict[str, list[File]]:
    """Return the items of `managed_files` on a system, by the keys of TASKS. Node programs are left out."""
    command = [sys.executable, "-m", "tests.server_files", release]
    result = subprocess.run(command, capture_output=True, text=True, cwd=ROOT, check=False)
    assert result.returncode == 0, result.stderr
    return dict(json.loads(result.stdout))


def reports(host: Host) -> dict[str, Any]:
    """Return what the roles would learn from a node. It has the versions of the checkers, those of Debian 12."""
    facts = {"virtualization_role": "NA", "virtualization_type": "NA", "hostname": host.name}
    return {
        "inventory_hostname": host.name,
        "ansible_facts": {**facts, "eth0": {"device": "eth0", "ipv4": {"address": host.address}}},
        "__haproxy_packages_result": {"versions": {"haproxy": "2.6.12"}},
        **{f"__{role}_packages_result": {"versions": {"nginx": "1:1.22.1-9"}} for role in ("nginx", "web")},
        **{f"__{name}": {"stdout": "4096"} for name in ("galera_memory_mb", "replication_memory")},
        **{f"__{name}": {"stdout": "4096"} for name in ("group_replication_memory", "standby_memory")},
    }


def files_of(tasks: str, host: Host) -> Iterator[File]:
    """Yield the files that a list of tasks writes on a node."""
    role, _, name = tasks.partition("#")[0].partition("/")
    loader, folder = DataLoader(), ROOT / "roles" / role
    defaults, own, steps = (
        loader.load_from_file(f"{folder}/{path}.yml", trusted_as_template=True)
        for path in ("defaults/main", "vars/main", f"tasks/{name}")
    )
    paths = {"role_path": str(folder), "ansible_search_path": [str(folder)]}
    for task in steps:
        if arguments := task.get("cluster.core.managed_files"):
            variables = {**defaults, **host.vars, **own, **paths, **reports(host), **task.get("vars", {})}
            files = Templar(loader, variables).template(arguments["files"])
            yield from (file for file in files if file.get("state", "present") == "present")


def secret(_self: object, terms: list[str], *_: object, **options: Any) -> list[Any]:
    """Stand in for the lookup of secrets."""
    value = {"number": 1, "value": "secret"} if options.get("numbered") else "secret"
    return [[value] if options.get("valid") else value for _ in terms]


def main() -> None:
    """Print the files for the release in the first argument, as JSON."""
    init_plugin_loader([str(PACKAGE / "collections")])
    lookup_loader.get("cluster.core.secret", class_only=True).run = secret
    lookup_loader.get("cluster.core.program", class_only=True).run = lambda *_, **__: [[]]
    topology = parse(TOPOLOGY)  # without the release, which would need repositories for MySQL or its exporter
    system = topology.system.model_copy(update={"release": sys.argv[1]})
    inventory = render(topology.model_copy(update={"system": system}), NO_PATHS)
    print(json.dumps({tasks: list(files_of(tasks, inventory.host(node))) for tasks, node in TASKS.items()}))


if __name__ == "__main__":
    main()
