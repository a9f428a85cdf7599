"""The module `packages` records exactly the packages that it added, and keeps the user's policy-rc.d."""

import re
import subprocess
from collections import defaultdict
from pathlib import Path
from types import SimpleNamespace

import pytest

from cluster_cli.base.node_programs import package_manager_script
from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import packages as module
from cluster_node import packages
from cluster_node.packages import apt


class Node:
    """Fake package tools. `errors` maps a command to a list of errors; each call fails with the next one."""

    def __init__(self):
        self.errors, self.installed, self.calls, self.policies = {}, ["shop"], [], []

    def run(self, args, **_):
        command = next((word for word in args if word in ("install", "update")), "query")
        self.calls += [command] if command != "query" else []
        if self.errors.get(command):
            return subprocess.CompletedProcess(args, 100, "", self.errors[command].pop(0))
        if command == "install":
            self.installed += [*args[args.index("--") + 1 :], "dependency:amd64"]
            self.policies.append(Path(apt.POLICY).read_text())
        listing = "".join(f"{name}\t1\tok\tinstalled\n" for name in self.installed)
        return subprocess.CompletedProcess(args, 0, listing, "")


@pytest.fixture
def node(monkeypatch):
    fake = Node()
    monkeypatch.setattr(subprocess, "run", fake.run)
    return fake


@pytest.fixture(autouse=True)
def recorded(tmp_path, monkeypatch):
    entries = defaultdict(list)
    monkeypatch.setattr(module.ledger, "record_initial_state", lambda: None)
    monkeypatch.setattr(module.ledger, "read", lambda: entries)
    monkeypatch.setattr(module.ledger, "add", lambda kind, names: entries[kind].extend(names))
    monkeypatch.setattr(apt, "POLICY", str(tmp_path / "policy"))
    monkeypatch.setattr(apt, "SAVED_POLICY", str(tmp_path / "saved"))
    monkeypatch.setattr(apt, "INDEX_STAMPS", [str(tmp_path)])
    return entries


@pytest.mark.usefixtures("node")
def test_only_added_packages_are_recorded(recorded):
    result = module.install(packages, ["shop", "haproxy"])
    assert (result["changed"], result["missing"]) == (True, ["haproxy"])
    assert recorded["packages"] == ["dependency", "haproxy"]


def test_a_failed_query_is_not_an_empty_list_of_packages(node, recorded):
    """Otherwise the user's packages would be recorded as added, and `cluster down` would remove them."""
    node.errors = {"query": ["cannot read the database"]}
    loaded = module.package_manager.load(SimpleNamespace(params={"package_manager": package_manager_script()}))
    with pytest.raises(loaded.PackageError, match="cannot read the database"):
        module.install(loaded, ["haproxy"])
    assert (node.installed, recorded["packages"]) == (["shop"], [])


def test_a_failed_installation_is_retried_even_if_the_index_cannot_be_updated(node):
    node.errors = {"install": ["404 Not Found"], "update": ["one repository is unreachable"]}
    assert module.install(packages, ["haproxy"])["changed"]
    assert node.calls == ["install", "update", "install"]


def test_the_error_includes_the_errors_of_the_installation_and_of_the_update(node):
    node.errors = {"install": ["no such package"] * 2, "update": ["one repository is unreachable"]}
    result = module.install(packages, ["haproxy"])
    assert result["failed"]
    assert re.match("cannot install haproxy: .*no such package\n.*one repository", result["msg"])


@pytest.mark.parametrize(
    "files",
    [{}, {"policy": "the user's"}, {"saved": "the user's", "policy": apt.NO_START_POLICY}],
    ids=["no policy", "user's policy", "after an interrupted installation"],
)
def test_services_are_kept_stopped_only_during_the_installation(node, tmp_path, files):
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    packages.install(["haproxy"])
    assert node.policies == [apt.NO_START_POLICY]
    remaining = {path.name: path.read_text() for path in tmp_path.iterdir()}
    assert remaining == ({"policy": "the user's"} if files else {})
