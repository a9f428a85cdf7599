"""Render the configuration files of the load balancer roles locally, with Ansible's templating."""

import re
from dataclasses import asdict
from pathlib import Path
from typing import Any

from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar, trust_as_template

from cluster_cli.contract.connection import NO_PATHS
from cluster_cli.platforms import DEFAULT_PLATFORM
from cluster_cli.render.hosts import render
from cluster_cli.render.load import load
from tests.paths import ROOT

FILES = {"haproxy": ("haproxy.cfg",), "nginx": ("nginx.conf",), "keepalived": ("keepalived.conf", "notify.sh")}
LOADER = DataLoader()
PLATFORM_LOOKUP = re.compile(r"lookup\('cluster.core.platform', '(\w+)'\)")


def render_files(topology: Path) -> dict[str, str]:
    """Return the files of the first node of a load balancer, by name."""
    loaded = load(topology)
    node = next(iter(loaded.load_balancers.values())).nodes[0]
    host = render(loaded, NO_PATHS).host(node)
    roles = [role for role in FILES if role in host.groups]
    return {file: render_template(role, file, host.vars) for role in roles for file in FILES[role]}


def render_template(role: str, file: str, variables: dict[str, Any]) -> str:
    """Return a file of a role, rendered with the `variables` of a node."""
    merged = {
        **role_variables(role, "defaults"),
        **role_variables(role, "vars"),
        **variables,
        **runtime_variables(variables),
    }
    text = role_text(f"{role}/templates/{file}.j2")
    return str(Templar(LOADER, merged).template(text, escape_backslashes=False, overrides={"trim_blocks": True}))


def role_variables(role: str, kind: str) -> dict[str, Any]:
    """Return the variables that a role defines in `kind`, which is "defaults" or "vars"."""
    path = f"{role}/{kind}/main.yml"
    return dict(LOADER.load(role_text(path))) if (ROOT / "roles" / path).exists() else {}


def role_text(path: str) -> str:
    """Return a file of a role as a template. The collection is not loaded, so its platform lookup is done here."""
    text = (ROOT / "roles" / path).read_text(encoding="utf-8")
    return trust_as_template(PLATFORM_LOOKUP.sub(lambda m: repr(asdict(DEFAULT_PLATFORM.names)[m[1]]), text))


def runtime_variables(variables: dict[str, Any]) -> dict[str, Any]:
    """Return the variables that roles get at run time from a Debian 12 node and from the secrets."""
    addresses = [vip["address"] for vip in variables.get("keepalived_instances", ()) if "address" in vip]
    return {
        "inventory_hostname": "node",
        "ansible_facts": {"hostname": "node"},
        "__haproxy_packages_result": {"versions": {"haproxy": "2.6.12"}},
        "__haproxy_stats_digests": ["digest"],
        "__nginx_packages_result": {"versions": {"nginx-light": "1.22.1"}},
        "__nginx_status_passwords": ["password"],
        "__keepalived_interface": "eth0",
        "__keepalived_interfaces": dict.fromkeys(addresses, "eth0"),
    }


def block(text: str, head: str) -> list[str]:
    """Return the lines of the section or block whose first line is `head`, with their indentation removed."""
    lines = text.splitlines()
    start = next((i for i, line in enumerate(lines) if line.strip() == head), len(lines))
    body = []
    for line in lines[start + 1 :]:
        if line.strip() and indentation(line) <= indentation(lines[start]):
            break
        body.append(line.strip())
    return body


def indentation(line: str) -> int:
    """Return the number of spaces before a line."""
    return len(line) - len(line.lstrip())
