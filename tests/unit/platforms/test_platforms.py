"""The records of operating systems are the only place with the names of packages."""

import ast
from collections import Counter
from dataclasses import replace
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.platforms import PLATFORMS, debian
from cluster_cli.render.load import parse
from tests.paths import ROOT

NAMES = {name for names in debian.PACKAGES.values() for name in names}


def strings(path: Path) -> list[str]:
    """Return the string constants of a Python file, except for the keys of dictionaries."""
    nodes = list(ast.walk(ast.parse(path.read_text())))
    keys = {key for node in nodes if isinstance(node, ast.Dict) for key in node.keys}
    constants = (node.value for node in nodes if isinstance(node, ast.Constant) and node not in keys)
    return [value for value in constants if isinstance(value, str)]


def test_the_name_of_a_package_stands_once() -> None:
    counts = Counter(strings(Path(debian.__file__)))
    assert {name for name in NAMES if counts[name] > 1 and "{}" not in name} <= {debian.SUDO, "chrony"}
    # Names without a hyphen, and those with these beginnings, are also the names of units.
    units = ("prometheus-", "nfs-", "corosync-", "zabbix-agent", "krb5-")
    distinct = {name for name in NAMES if "-" in name and not name.startswith(units)}
    in_services = {text for path in ROOT.glob("cluster_cli/services/**/*.py") for text in strings(path)}
    assert not distinct & in_services


def test_a_related_distribution_changes_only_what_differs() -> None:
    packages = {**debian.PACKAGES, "web/nginx": ("nginx-core",)}
    del packages["etcd"]
    related = replace(debian.DEBIAN_13, title="Related 1", os_id="related", version_id="1", packages=packages)
    assert related.package_names("web/nginx", "web/php:gd") == ["nginx-core", "php-gd"]
    assert not related.has("etcd")
    with pytest.raises(ClusterError, match="no packages of Related 1 are known for etcd"):
        related.package_names("etcd")
    assert [related.matches({"ID": "related", "VERSION_ID": text}) for text in ("1", "1.4", "10")] == [1, 1, 0]


@pytest.mark.parametrize(
    ("system", "refused"),
    [
        ("{}", False),
        ("{release: trixie}", False),
        ("{release: bookworm}", True),
        ("{release: bookworm, repositories: {new: {uri: 'file:/srv', suite: ./, signed_by: key.asc}}}", False),
    ],
)
def test_software_is_refused_only_if_the_system_is_known_to_lack_it(system: str, refused: bool) -> None:
    text = f"""
name: shop
network: {{subnet: 192.0.2.0/24}}
system: {system}
nodes: {{a: {{address: 192.0.2.1}}, b: {{address: 192.0.2.2}}, c: {{address: 192.0.2.3}}}}
caches: {{queue: {{engine: valkey, nodes: [a, b, c]}}}}
"""
    if not refused:
        parse(text)
        return
    with pytest.raises(ClusterError) as error:
        parse(text)
    assert "Debian 12 has no valkey package" in str(vars(error.value))


def test_a_repository_has_a_key_preferences_and_a_checked_source() -> None:
    repository = {"name": "db", "uri": "file:/srv", "suite": "stable", "components": ["main"], "origin": ""}
    (key, preferences), (source,) = PLATFORMS["trixie"].repository_files(repository, "KEY\n")
    assert (key["content"], preferences["state"]) == ("KEY\n", "absent")
    assert source["content"].endswith(f"Suites: stable\nComponents: main\nSigned-By: {key['path']}\n")
    (_, preferences), _ = PLATFORMS["trixie"].repository_files(
        {**repository, "packages": ["a"], "priority": 9}, ""
    )
    assert preferences["content"].endswith('100\n\nPackage: a\nPin: origin ""\nPin-Priority: 9\n')
