"""A restore starts members that had no data, and an undo never mixes previous and restored data."""

import subprocess
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.host import Host
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.operations.backups import empty_members, file_steps
from cluster_cli.render.load import parse
from cluster_cli.services.coordination.snapshots import stores
from cluster_node.backup_files import replacement

HOSTS = [Host(name, "", (), {}) for name in ("n1", "n2", "n3")]
TOPOLOGY = parse("""
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {n1: {address: 10.0.0.1}, n2: {address: 10.0.0.2}, n3: {address: 10.0.0.3}, bak1: {address: 10.0.0.4}}
coordination: {locks: {nodes: [n1, n2, n3], backup: true}}
backup: {nodes: [bak1]}
""")
SNAPSHOTS = next(iter(stores(TOPOLOGY))).model_copy(update={"paths": ("data",)})


@pytest.fixture(autouse=True)
def nodes(tmp_path, monkeypatch):
    """Give each node a directory in which its commands run. `systemctl` only records its arguments."""

    def run(host, command, **_):
        script = f'systemctl() {{ echo "$@" >>systemctl; }}; {command}'
        done = subprocess.run(["sh", "-c", script], cwd=host.name, capture_output=True, text=True, check=False)
        return CommandResult(host.name, done.returncode, done.stdout, done.stderr)

    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(empty_members.ssh, "run", run)
    for host in HOSTS:
        Path(host.name).mkdir()


def restore(survivors):
    for node in survivors:
        Path(node, "data/previous").mkdir(parents=True)
    empty_members.prepare_empty_members(HOSTS, SNAPSHOTS)
    for host in HOSTS:
        Path(host.name, f"data{replacement.INCOMING}/restored").mkdir(parents=True)
        replacement.replace_files(f"{host.name}/staging", [f"{host.name}/data"])


def test_the_service_is_enabled_on_a_new_machine():
    restore(survivors=["n1"])
    assert Path("n3/systemctl").read_text() == "enable --quiet etcd\n"


def test_an_undo_leaves_a_new_machine_empty():
    restore(survivors=["n1", "n2"])
    empty_members.refuse_undo_without_majority(HOSTS, SNAPSHOTS)
    for host in HOSTS:
        replacement.undo([f"{host.name}/data"])
    assert sorted(map(str, Path().glob("*/data/*"))) == ["n1/data/previous", "n2/data/previous"]


def test_an_undo_that_would_leave_no_majority_is_refused():
    restore(survivors=["n1"])
    with pytest.raises(ClusterError, match="cannot be undone") as raised:
        empty_members.refuse_undo_without_majority(HOSTS, SNAPSHOTS)
    assert raised.value.where == "n2, n3"


def test_the_error_for_a_missing_restore_program_names_the_next_step(monkeypatch):
    monkeypatch.setattr(file_steps, "EXCHANGE_PROGRAM", "python3 -I missing")
    with pytest.raises(ClusterError) as raised:
        file_steps.run_step(HOSTS[0], "look", "locks")
    assert "cluster up --only backup" in raised.value.hint
