"""A run skips the roles for which nothing has changed."""

from dataclasses import replace
from pathlib import Path

import pytest

from cluster_cli.contract.host import Host
from cluster_cli.runs.node_state.given_files import LocalFiles
from cluster_cli.runs.node_state.inputs import role_digests
from cluster_cli.runs.node_state.selection import (
    MAX_RECORD_AGE_SECONDS,
    extend_to_all_members,
    roles_to_apply,
    valid_results,
)
from cluster_cli.topology.databases import Database
from cluster_node.sent import state as program

STATE = {"files": "a", "units": "b", "databases": ""}
NODE = Host("lb1", "10.0.0.11", ("base", "certificates", "galera", "haproxy", "keepalived"), {})
INPUTS = dict.fromkeys(NODE.groups, "x")


def node_reply(**changes):
    record = {"at": 1000, "roles": INPUTS, "state": STATE}
    return {"now": 1060, "state": STATE, "record": record} | changes


@pytest.mark.parametrize(
    ("changes", "why"),
    [
        ({}, ""),
        ({"record": {}}, "no successful run"),
        ({"now": 1000 + MAX_RECORD_AGE_SECONDS}, "a day old"),
        ({"now": 999}, "a day old"),  # the clock was set back
        ({"state": STATE | {"units": "c"}}, "changed since the last run: units"),
        ({"state": STATE | {"kernel": "d"}}, "changed since the last run: kernel"),
    ],
)
def test_a_record_counts_while_the_node_is_as_it_was(changes, why):
    """All roles are applied again if the last run's record is missing or old, or if the node has changed."""
    state = valid_results(node_reply(**changes))
    assert why in state.why
    assert roles_to_apply(NODE, INPUTS, state) == (NODE.groups if why else ())


def test_a_changed_variable_applies_its_role():
    """A role is applied if its inputs have changed. If other roles depend on it, so are all later roles."""
    assert roles_to_apply(NODE, INPUTS | {"haproxy": "y"}, valid_results(node_reply())) == ("haproxy",)
    assert roles_to_apply(NODE, INPUTS | {"certificates": "y"}, valid_results(node_reply())) == NODE.groups[1:]
    assert roles_to_apply(NODE, INPUTS | {"base": "y"}, valid_results(node_reply())) == NODE.groups


def test_a_changed_database_applies_its_roles_on_all_its_nodes():
    """If a database has changed on one node, the database's roles are applied on all nodes of that database.

    This is needed because these nodes depend on each other. Roles that are unrelated to the database are skipped.
    """
    state = valid_results(
        node_reply(state=STATE | {"databases": "c"}, record={"at": 1000, "roles": INPUTS, "state": STATE})
    )
    assert roles_to_apply(NODE, INPUTS, state) == ("galera",)
    other, third = (replace(NODE, name=name) for name in ("db2", "web1"))
    database = Database(engine="mariadb", mode="galera", nodes=["lb1", "db2"])
    roles = extend_to_all_members(
        {"lb1": ("galera",), "db2": (), "web1": ("haproxy",)}, [NODE, other, third], [database]
    )
    assert roles == {"lb1": ("galera",), "db2": ("galera",), "web1": ("haproxy",)}


def test_inputs_are_variables_secrets_and_given_files(tmp_path: Path):
    """An input changes only the digests of the roles that use it."""
    page = tmp_path / "site" / "index.html"
    page.parent.mkdir()
    page.write_text("one")
    sites = {"web_sites": [{"name": "shop", "site": str(page.parent)}]}
    host = Host("web1", "10.0.0.21", ("ntp", "web"), sites | {"ntp_servers": ["10.0.0.1"]})

    def digests(variables=None, secrets=b"", text="one"):
        if page.read_text() != text:
            page.write_text(text)
        changed = Host(host.name, host.address, host.groups, {**host.vars, **(variables or {})})
        return role_digests(changed, secrets, LocalFiles([tmp_path]))

    before = digests()
    assert digests({"ntp_servers": ["10.0.0.2"]})["web"] == digests()["web"]
    assert digests({"ntp_servers": ["10.0.0.2"]})["ntp"] != before["ntp"]
    assert all(digests(secrets=b"new")[role] != digest for role, digest in digests().items())
    assert digests(text="another page")["web"] != before["web"]


@pytest.mark.parametrize(
    ("unit", "ended"),
    [
        (("notify", "active", "enabled"), []),
        (("notify", "failed", "enabled"), ["haproxy.service"]),
        (("notify", "inactive", "disabled"), []),
        (("oneshot", "inactive", "enabled"), []),
    ],
)
def test_a_stopped_service_is_never_recorded_as_correct(monkeypatch, unit, ended):
    """A service that should be running but has stopped is detected.

    Otherwise the node's state would be recorded as correct, and the next run would not start the service.
    """
    monkeypatch.setattr(program, "read_document", lambda _: {"services": ["haproxy"]})
    properties = dict(zip(("Type", "ActiveState", "UnitFileState"), unit, strict=True))
    monkeypatch.setattr(program, "properties", lambda *_: [{"Id": "haproxy.service", **properties}])
    assert program.stopped_services() == ended
