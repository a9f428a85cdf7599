"""The variables that `cluster` renders for each Ansible role match the role's argument spec."""

import re
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

import pytest
import yaml

from cluster_cli.commands.reference import site_playbook
from cluster_cli.contract.host import Host
from cluster_cli.contract.service import Role
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.render.stages import ROLES
from cluster_cli.services import SERVICES
from tests.connections import ACCESS
from tests.paths import ROOT

GOLDEN = ROOT / "tests" / "golden" / "inventories"
HOSTS = [
    host
    for path in sorted(GOLDEN.glob("*.yml"))
    for host in render(parse(path.read_text(encoding="utf-8")), ACCESS).hosts
]
EXISTING_ROLES = [role for role in ROLES if (ROOT / "roles" / role).is_dir()]


@cache
def read_yaml(path: Path) -> Any:
    assert path.is_file(), f"{path.relative_to(ROOT)} is missing"
    return yaml.load(path.read_text(encoding="utf-8"), yaml.CSafeLoader) or {}


def options(role: str) -> dict[str, Any]:
    specs = read_yaml(ROOT / "roles" / role / "meta" / "argument_specs.yml")
    declared: dict[str, Any] = specs["argument_specs"]["main"].get("options", {})
    return declared


def hosts_of(role: str) -> list[Host]:
    hosts = [host for host in HOSTS if role in host.groups]
    assert hosts, f"no golden topology has role {role}"
    return hosts


@cache
def role_of(variable: str) -> str:
    """Return the role that a variable belongs to: the one whose name is the variable's longest prefix."""
    return max((role for role in ROLES if variable.startswith(f"{role}_")), key=len, default="")


def rendered_variables(host: Host, role: str) -> dict[str, Any]:
    """Return a role's variables on a host."""
    return {name: value for name, value in host.vars.items() if role_of(name) == role}


def mismatches(path: str, value: Any, option: dict[str, Any]) -> Iterator[str]:
    """Yield the values that do not match their declaration, including keys of nested options."""
    kinds = {"list": list, "dict": dict, "str": str, "int": int, "bool": bool, "path": str}
    kind = kinds.get(option.get("type", "str"))
    if kind and (not isinstance(value, kind) or (kind is int and isinstance(value, bool))):
        yield f"{path} is {type(value).__name__}, declared as {option.get('type', 'str')}"
        return
    if option.get("choices") and value not in option["choices"]:
        yield f"{path} is {value!r}, not one of {option['choices']}"
    nested = option.get("options")
    for entry in value if isinstance(value, list) else [value] if isinstance(value, dict) else []:
        if nested is None:
            continue
        yield from (f"{path}.{key} is not declared" for key in entry.keys() - nested.keys())
        for key, inner in nested.items():
            if key in entry:
                yield from mismatches(f"{path}.{key}", entry[key], inner)
            elif inner.get("required"):
                yield f"{path}.{key} is required, but not rendered"


@pytest.mark.parametrize("role", EXISTING_ROLES)
def test_defaults_match_their_declaration(role: str) -> None:
    """Defaults must match the argument spec, because Ansible validates them too. Jinja defaults are skipped."""
    declared = options(role)
    plain = {
        name: value
        for name, value in read_yaml(ROOT / "roles" / role / "defaults" / "main.yml").items()
        if name in declared and "{{" not in str(value)
    }
    assert {text for name, value in plain.items() for text in mismatches(name, value, declared[name])} == set()


@pytest.mark.parametrize("role", EXISTING_ROLES)
def test_rendered_variables_are_declared(role: str) -> None:
    declared = options(role)
    wrong = {
        text
        for host in hosts_of(role)
        for name, value in rendered_variables(host, role).items()
        for text in (mismatches(name, value, declared[name]) if name in declared else [f"{name} is not declared"])
    }
    assert sorted(wrong) == []


@pytest.mark.parametrize("role", EXISTING_ROLES)
def test_required_variables_are_rendered(role: str) -> None:
    required = {name for name, option in options(role).items() if option.get("required")}
    for host in hosts_of(role):
        assert required - rendered_variables(host, role).keys() == set(), host.name


@pytest.mark.parametrize("role", EXISTING_ROLES)
def test_defaults_and_specs_have_the_same_names(role: str) -> None:
    defaults = read_yaml(ROOT / "roles" / role / "defaults" / "main.yml")
    required = {name for name, option in options(role).items() if option.get("required")}
    assert options(role).keys() - required == defaults.keys()
    assert [name for name in options(role) if not name.startswith(f"{role}_")] == []


@pytest.mark.parametrize("role", EXISTING_ROLES)
def test_specs_have_descriptions_and_no_defaults(role: str) -> None:
    for name, option in options(role).items():
        assert option.get("description"), name
        assert option.get("type"), name
        assert "default" not in option, name


def test_roles_ask_the_platform_for_their_packages() -> None:
    """A role that is used alone installs the packages that its service declares. It names none of them itself."""
    texts = {role: "".join(map(Path.read_text, ROOT.glob(f"roles/{role}/[tv]*/**/*.yml"))) for role in ROLES}
    declared = {(role.name, name) for role in roles() for name in role.packages if name.startswith(role.name)}
    assert {role for role, _ in declared} > {"galera", "web", "haproxy", "logs"}
    for role, name in declared:
        asked = re.findall(r"'([\w/:]+)'", "".join(texts[role].split("'cluster.core.platform', 'packages'")[1:]))
        assert any(name == word or (word[-1] in "/:" and name.startswith(word)) for word in asked), (role, name)
    for role, text in texts.items():
        assert not re.findall(r"core\.packages:\n +name:(?! (?:\"|>-\n +)\{\{ )", text), role
        assert not re.findall(r"^__\w+_packages:(?: \[|\n)", text, re.MULTILINE), role


def roles() -> Iterator[Role]:
    """Yield the roles of all nodes in the golden topologies, as the services declare them."""
    for path in GOLDEN.glob("*.yml"):
        cluster = cluster_of(parse(path.read_text(encoding="utf-8")), ACCESS)
        for node in cluster.topology.nodes:
            yield from (role for service in SERVICES for role in service.on_node(cluster, node))


def test_the_site_playbook_is_up_to_date() -> None:
    assert (ROOT / "playbooks" / "site.yml").read_text(encoding="utf-8") == site_playbook(), "run: make docs"
