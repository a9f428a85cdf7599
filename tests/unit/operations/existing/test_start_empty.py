"""Empty machines do not replace a store that has backups, unless the user says so."""

import json
import socket
from subprocess import CompletedProcess
from types import SimpleNamespace

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.base.paths import ClusterPaths
from cluster_cli.contract.stores import Directory, Objects
from cluster_cli.nodes.ssh import CommandResult
from cluster_cli.operations.backups import s3
from cluster_cli.operations.backups import store as store_module
from cluster_cli.operations.existing import start_empty
from cluster_cli.operations.existing.empty_stores import Machines, empty_stores, probe_arguments
from cluster_cli.render.load import load, parse
from cluster_cli.render.workspace import Workspace
from cluster_cli.services import SERVICES
from cluster_node.backup.backup import Backup
from tests.paths import ROOT

TOPOLOGY = parse("""
name: shop
network: {subnet: 10.0.0.0/24}
nodes: {"n[1:3]": {address: 10.0.0.11}, bak1: {address: 10.0.0.21}}
databases: {main: {nodes: [n1, n2, n3]}}
caches: {sessions: {nodes: [n1, n2, n3], memory: 64m, backup: true}}
coordination: {locks: {nodes: [n1, n2, n3], backup: true}}
backup: {nodes: [bak1]}
""")
NODES, STORES = ("n1", "n2", "n3"), ["main", "locks", "sessions"]
NEW = dict.fromkeys(NODES, False) | {"bak1": True}
KNOWN = dict.fromkeys((*NODES, "bak1"), True)
BACKUPS = [
    {"id": "new", "kind": "files", "files": "sessions", "database": "", "at": 2},
    {"id": "old", "kind": "files", "files": "sessions", "database": "", "at": 1},
    {"id": "copy", "kind": "full", "files": "", "database": "main", "at": 1},
]


def empty(set_up, with_data=(), in_run=NODES):
    """Return the empty stores, if the nodes in `with_data` have their files."""
    databases = {node: {"joined": node in with_data} for node in in_run}
    filled = {node: probe_arguments(TOPOLOGY, node) if node in with_data else [] for node in in_run}
    return list(empty_stores(TOPOLOGY, Machines(set_up, databases, filled)))


def names(stores):
    return {store.name for store in stores}


@pytest.fixture
def lost(tmp_path, monkeypatch):
    """Return a function that finds the lost stores, given the backup node's exit code."""
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path))
    workspace = Workspace(TOPOLOGY, ClusterPaths(tmp_path / "topology.yml", "shop"))

    def find(set_up, code=0):
        reply = CommandResult("bak1", code, json.dumps({"backups": BACKUPS}), "")
        monkeypatch.setattr(start_empty.ssh, "run", lambda *_, **__: reply)
        return start_empty.lost_stores(workspace, empty(set_up), set_up)

    return find


def test_a_store_is_empty_only_if_no_node_has_its_data():
    assert names(empty(NEW)) == {*STORES}
    assert empty(NEW | {"n3": True}, with_data=["n3"]) == []
    assert empty(NEW, with_data=NODES) == []  # after `cluster down`, which keeps the data
    assert empty(NEW | {"n3": True}, in_run=["n1"]) == []
    assert empty(NEW, in_run=["bak1"]) == []


def test_a_node_that_does_not_answer_does_not_count_as_having_the_data():
    assert names(empty({"n1": False, "bak1": True}, in_run=["n1"])) == {*STORES}


def test_wiped_data_directories_count_too_unless_the_service_may_have_no_files():
    assert names(empty(KNOWN)) == {"main", "locks"}


def test_the_refusal_names_the_stores_with_backups_and_how_to_restore_them(lost):
    with pytest.raises(ClusterError, match="main, sessions would start empty") as caught:
        start_empty.require_consent(lost(NEW), ())
    assert caught.value.code == Exit.SERVICES_IN_USE
    assert [line.strip() for line in caught.value.hint.splitlines()[1:]] == [
        "cluster up --start-empty main --start-empty sessions",
        "cluster restore main --to cluster",
        "cluster restore sessions --to cluster --backup new",
    ]
    with pytest.raises(ClusterError, match="^sessions would start empty|: sessions would start empty"):
        start_empty.require_consent(lost(NEW), ["main"])
    assert start_empty.require_consent(lost(NEW), start_empty.expand_names(TOPOLOGY, ["all"])) == []


def test_backups_that_cannot_be_listed_count_as_present(lost):
    assert names(store.empty for store in lost(NEW, code=1)) == {*STORES}
    assert lost(KNOWN, code=1) == ()


def test_a_new_cluster_starts(lost):
    assert lost(dict.fromkeys(KNOWN, False), code=start_empty.NOT_INSTALLED) == ()
    assert lost(dict.fromkeys(NODES, False)) == ()


def test_a_replacement_covers_only_what_the_replaced_nodes_alone_had(lost):
    assert start_empty.require_consent(lost(NEW), (), replaced=NODES) == []
    with pytest.raises(ClusterError):
        start_empty.require_consent(lost(NEW), (), replaced=["n1"])


def test_an_unknown_name_is_refused():
    with pytest.raises(ClusterError, match='no database or store "mian"'):
        start_empty.expand_names(TOPOLOGY, ["mian"])


@pytest.mark.parametrize("example", ["shares", "ceph", "san"])
def test_a_store_is_lost_with_the_nodes_that_keep_it_and_not_with_those_that_read_it(example):
    topology = load(ROOT / f"tests/golden/inventories/{example}.yml")
    keepers = {
        *(topology.ceph.osds + topology.ceph.monitors if topology.ceph else ()),
        *((topology.san.target.node,) if topology.san else ()),
        *(node for share in topology.shares.values() for node in share.nodes or ()),
    }
    stores = [it for service in SERVICES for it in service.stores(topology) if isinstance(it, Directory | Objects)]
    assert stores
    for store in stores:
        assert {node for nodes in store.kept_on or [store.nodes] for node in nodes} <= keepers, store.name


@pytest.mark.parametrize(
    ("code", "error", "expected"),
    [
        (0, b"", {"main": "copy"}),
        (10, b"Fatal: repository does not exist", {}),
        (1, b"Fatal: Access Denied", None),
    ],
)
def test_the_bucket_of_a_new_backup_node_is_read_from_here(monkeypatch, code, error, expected):
    copy = Backup(id="copy", database="main", kind="full", at=1, node="n1")
    monkeypatch.setattr("cluster_node.backup.backup.parse_snapshots", lambda _: ([copy], []))
    monkeypatch.setattr(start_empty, "secrets_of", lambda _: {"backup_repository.bak1": "key"})
    monkeypatch.setattr(store_module, "run_restic", lambda *_: CompletedProcess((), code, b"[]", error))
    host = SimpleNamespace(name="bak1")
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        bucket = s3.Credentials(f"s3:https://127.0.0.1:{server.getsockname()[1]}/backups/shop", "id", "secret")
        monkeypatch.setattr(s3, "bucket_credentials", lambda _: {"bak1": bucket})
        assert start_empty.newest_in_bucket(None, host) is None  # nothing listens yet
        server.listen()
        assert start_empty.newest_in_bucket(None, host) == expected
