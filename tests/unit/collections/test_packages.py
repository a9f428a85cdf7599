"""The module `packages` records exactly the packages that it added, and keeps the user's policy-rc.d."""

from collections import defaultdict
from pathlib import Path

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import packages

apt = packages.apt


class TaskFailedError(Exception):
    pass


class Node:
    """A fake Ansible module. `errors` maps a command to a list of errors; each call fails with the next one."""

    def __init__(self, **errors):
        self.errors, self.installed, self.calls, self.policies = errors, ["shop"], [], []

    def run_command(self, args, **_):
        command = args[2] if args[0] == "apt-get" else "query"
        self.calls.append(command)
        if self.errors.get(command):
            return 100, "", self.errors[command].pop(0)
        if command == "install":
            self.installed += [*args[args.index("--") + 1 :], "dependency"]
            self.policies.append(Path(apt.POLICY).read_text())
        return 0, "".join(f"{name} 1 installed\n" for name in self.installed), ""

    def fail_json(self, msg, **_):
        raise TaskFailedError(msg)


@pytest.fixture(autouse=True)
def recorded(tmp_path, monkeypatch):
    entries = defaultdict(list)
    monkeypatch.setattr(packages.ledger, "record_initial_state", lambda: None)
    monkeypatch.setattr(packages.ledger, "read", lambda: entries)
    monkeypatch.setattr(packages.ledger, "add", lambda kind, names: entries[kind].extend(names))
    monkeypatch.setattr(apt, "POLICY", str(tmp_path / "policy"))
    monkeypatch.setattr(apt, "SAVED_POLICY", str(tmp_path / "saved"))
    monkeypatch.setattr(apt, "INDEX_STAMPS", [str(tmp_path)])
    return entries


def test_only_added_packages_are_recorded(recorded):
    result = packages.install(Node(), ["shop", "haproxy"])
    assert (result["changed"], result["missing"]) == (True, ["haproxy"])
    assert recorded["packages"] == ["dependency", "haproxy"]


def test_a_failed_query_is_not_an_empty_list_of_packages(recorded):
    """Otherwise the user's packages would be recorded as added, and `cluster down` would remove them."""
    node = Node(query=["cannot read the database"])
    with pytest.raises(TaskFailedError, match="cannot read the database"):
        packages.install(node, ["haproxy"])
    assert (node.installed, recorded["packages"]) == (["shop"], [])


def test_a_failed_installation_is_retried_even_if_the_index_cannot_be_updated():
    node = Node(install=["404 Not Found"], update=["one repository is unreachable"])
    assert packages.install(node, ["haproxy"])["changed"]
    assert node.calls == ["query", "install", "update", "install", "query"]


def test_the_error_includes_the_errors_of_the_installation_and_of_the_update():
    node = Node(install=["no such package"] * 2, update=["one repository is unreachable"])
    with pytest.raises(TaskFailedError, match="cannot install haproxy: no such package\none repository"):
        packages.install(node, ["haproxy"])


@pytest.mark.parametrize(
    "files",
    [{}, {"policy": "the user's"}, {"saved": "the user's", "policy": apt.NO_START_POLICY}],
    ids=["no policy", "user's policy", "after an interrupted installation"],
)
def test_services_are_kept_stopped_only_during_the_installation(tmp_path, files):
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    node = Node()
    packages.install(node, ["haproxy"])
    assert node.policies == [apt.NO_START_POLICY]
    remaining = {path.name: path.read_text() for path in tmp_path.iterdir()}
    assert remaining == ({"policy": "the user's"} if files else {})
