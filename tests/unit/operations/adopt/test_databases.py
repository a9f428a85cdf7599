"""`cluster adopt` writes a comment about existing databases into the topology, and keeps their ports open."""

from typing import Any

from cluster_cli.operations.adopt.databases import databases_comment, state_transfer_rules, unmanaged_notes
from cluster_cli.operations.adopt.machines import Machine

NODES = {"10.0.0.1": "db1"}


def machine(name: str, schemas: dict[str, int] | None = None, **replication: Any) -> Machine:
    """Return a machine with a database server."""
    server = {"version": "11.8.2-MariaDB-1", "sources": [], "cluster": ""} | replication
    return Machine(name, {}, {"name": name}, {}, {"schemas": schemas or {}}, server)


def test_a_primary_and_its_replica_get_a_suggested_entry() -> None:
    text = databases_comment([machine("db1", {"shop": 1}), machine("db2", sources=["10.0.0.1"])], NODES)
    assert "#   db1: MariaDB 11.8.2, accepts writes; schemas: shop\n" in text
    assert "#   db2: MariaDB 11.8.2, replica of db1\n" in text
    assert text.endswith("# databases:\n#   db1: {engine: mariadb, mode: replication, nodes: [db1, db2]}\n")


def test_servers_without_a_single_primary_get_no_entry() -> None:
    machines = [machine("db1", sources=["db2"]), machine("db2", sources=["10.0.0.1"]), machine("alone")]
    assert "# databases:" not in databases_comment(machines, NODES)
    assert [row.source.node for row in unmanaged_notes([*machines, machine("web1", version="")])] == [
        "db1",
        "db2",
        "alone",
    ]


def test_a_galera_cluster_is_described_and_its_transfer_ports_stay_open() -> None:
    machines = [machine(f"db{number}", cluster="1-2-3") for number in (1, 2, 3)]
    assert "#   db1, db2, db3: MariaDB 11.8.2 with Galera\n" in databases_comment(machines, NODES)
    ports = state_transfer_rules(machines, "10.0.0.0/24")
    assert [(rule["port"], rule["nodes"]) for rule in ports] == [(4444, ["db1", "db2", "db3"])] + [
        (4568, ["db1", "db2", "db3"])
    ]


def test_a_machine_without_a_database_server_gets_no_comment() -> None:
    assert databases_comment([machine("web1", version="")], NODES) == ""
