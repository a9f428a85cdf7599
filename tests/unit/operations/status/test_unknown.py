"""What could not be asked is reported as unknown, and only what was applied to a node is required of it."""

import io
import json
import os
import re
import subprocess
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import pytest
from rich.console import Console

from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.show.status import status_screen
from cluster_cli.operations.status import questions
from cluster_cli.operations.status.gather import build_document
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from tests.connections import ACCESS

BASE = """
name: shop
provider: podman
network: {subnet: 10.0.0.0/24}
nodes: {lb1: {}, lb2: {}, d1: {}, d2: {}, d3: {}}
"""
BALANCER = "load_balancers: {edge: {nodes: [lb1, lb2], virtual_ips: [{address: 10.0.0.100}]}}\n"
GALERA = BALANCER + "databases: {main: {nodes: [d1, d2, d3], through: edge}}\n"
REPLICATION = "databases: {main: {nodes: [d1, d2, d3], mode: replication}}\n"
SERVICES = """
caches: {sessions: {nodes: [d1, d2, d3], through: edge}}
coordination: {locks: {nodes: [d1, d2, d3], engine: etcd}}
shares: {uploads: {nodes: [d1, d2, d3], mount: {nodes: [d1], path: /srv/uploads}}}
web: {shop: {nodes: [d1]}}
time: {servers: [d1]}
backup: {nodes: [lb2]}
"""
DATA = ("d1", "d2", "d3")
UNREACHABLE, LATE = Outcome(255, "", "Connection timed out"), Outcome(124, "", "no answer within 10 s")
SYNCED = "wsrep_local_state_comment\tSynced\nwsrep_cluster_status\tPrimary\nwsrep_cluster_size\t3\n"
GUESSES = re.compile(
    r"no node accepts|held by no node|cannot be used|no majority|accepts no writes|DOWN|is down|NOT MOUNTED|never"
    r"|missing|not synchronised|does not follow|cluster (recover|failover|db unfence)"
)


def status(text: str, **answers: Outcome | Mapping[str, Outcome | str]) -> dict[str, Any]:
    """Return the status of a cluster. A node gives one outcome for all queries, or outputs by query."""
    topology = parse(BASE + text)
    inventory = render(topology, ACCESS)
    outcomes = {}
    for host in inventory.hosts:
        given, names = answers.get(host.name, {}), questions.node_queries(topology, host)
        row = dict.fromkeys(names, given) if isinstance(given, Outcome) else {"system": "0 1 2%", **given}
        outputs = {name: row.get(name, "") for name in names}
        outcomes[host.name] = {k: Outcome(0, v, "") if isinstance(v, str) else v for k, v in outputs.items()}
    return build_document(topology, inventory, outcomes)


def screen(document: dict[str, Any]) -> str:
    text = io.StringIO()
    Console(file=text, width=300).print(status_screen(document))
    return re.sub(" +", " ", text.getvalue())


def balancer(state: str = "UP", chosen: int = 0) -> dict[str, str]:
    """Return the answers of a load balancer that sees all servers in this state."""
    rows = (f"{name},{node},{state}," for name in ("main-write", "main-read", "sessions-cache") for node in DATA)
    return {
        "backends": "\n".join(["# pxname,svname,status,", *rows]),
        "tables": f"# table: main-write, type: ip\n0x1: key=0 server_id={chosen}\n",
        "addresses": '[{"addr_info": [{"local": "10.0.0.100"}]}]',
    }


def test_nothing_is_down_if_no_node_can_be_asked() -> None:
    document = status(GALERA + SERVICES, **dict.fromkeys(("lb1", "lb2", *DATA), UNREACHABLE))
    assert not document["healthy"]
    assert not GUESSES.findall(screen(document) + json.dumps(document))
    for subject in ("database main", "cache sessions", "service locks", "share uploads", "IP 10.0.0.100"):
        assert f"{subject}: unknown whether" in screen(document)
    assert document["databases"]["main"]["unknown"] == list(DATA)
    assert document["databases"]["main"]["writable"] is False


def test_nothing_is_down_if_the_queries_take_too_long() -> None:
    queries = ("units", "database", "cache", "coordination_etcd", "share copies", "share mounts", "time", "backup")
    late = dict.fromkeys((*queries, "certificates"), LATE)
    document = status(GALERA + SERVICES, lb1=balancer() | late, lb2=late, d1=late, d2=late, d3=late)
    assert not GUESSES.findall(screen(document))
    assert any(text.startswith("d1: ") and "did not answer in time" in text for text in document["problems"])


def test_the_load_balancers_tell_what_the_nodes_cannot() -> None:
    silent = dict.fromkeys(DATA, UNREACHABLE)
    assert "checks pass on d1, d2, d3" in screen(status(GALERA + SERVICES, lb1=balancer(), **silent))
    problems = status(GALERA + SERVICES, lb1=balancer("DOWN"), **silent)["problems"]
    assert {"database main: no node accepts writes", "cache sessions: no node accepts writes"} <= set(problems)


def test_services_are_down_if_their_nodes_say_so() -> None:
    text = screen(status(GALERA + SERVICES, d3=UNREACHABLE))
    assert "share uploads: most of its bricks are down" in text
    assert "locks has no majority" in text
    assert "d1 DOWN, d2 DOWN, d3 unknown" in text


def test_a_recovery_is_suggested_only_with_its_condition() -> None:
    alone = {"database": "wsrep_local_state_comment\tInitialized\nwsrep_cluster_status\tnon-Primary\n"}
    document = status(GALERA, d1=alone, d2=UNREACHABLE, d3=UNREACHABLE)
    assert {text for text in document["next"] if "recover" in text} == {
        "only if d2, d3 are really down: cluster recover main"
    }


@pytest.mark.parametrize("io_thread", ["Yes", "Connecting"])
def test_a_failover_is_suggested_only_if_the_replicas_have_lost_the_primary(io_thread: str) -> None:
    replica = {"database": json.dumps({"running": True, "follows": "d1", "io": io_thread, "sql": "Yes"})}
    text = screen(status(REPLICATION, d1=UNREACHABLE, d2=replica, d3=replica))
    has_lost_primary = io_thread != "Yes"
    assert ("cluster failover" in text, "does not follow" in text) == (has_lost_primary, has_lost_primary)


def test_a_site_that_cannot_be_asked_is_not_down() -> None:
    text = (Path(__file__).parents[3] / "golden/inventories/two-sites.yml").read_text()
    topology = parse(text)
    inventory = render(topology, ACCESS)
    outcomes = {
        host.name: dict.fromkeys(questions.node_queries(topology, host), UNREACHABLE) for host in inventory.hosts
    }
    text = screen(build_document(topology, inventory, outcomes))
    assert "unknown whether the active site" in text
    assert not GUESSES.findall(text)
    assert "promote" not in text


@pytest.mark.parametrize(("chosen", "words"), [(2, "d2, in reserve: d1 d3"), (0, "one of: d1 d2 d3")])
def test_a_write_backend_has_one_writer(chosen: int, words: str) -> None:
    document = status(GALERA, lb1=balancer(chosen=chosen), **{node: {"database": SYNCED} for node in DATA})
    assert f"backend edge/main-write {words}" in screen(document)


def test_the_clock_has_a_column_only_if_the_cluster_manages_the_time() -> None:
    assert "disk clock" in screen(status("time: {servers: [d1]}"))
    assert "clock" not in screen(status(""))


@pytest.mark.parametrize(
    ("ledger", "at_boot", "is_pending"),
    [
        ({"services": ["ssh", "old-nginx", "nginx-watch"]}, "", True),
        ({"services": ["ssh"]}, "disabled", True),
        ({"services": ["ssh"]}, "enabled", False),
        ({"services": ["nginx"]}, "disabled", False),
        ({"services": ["nginx.service"]}, "", False),
        ({"created": ["/etc/systemd/system/nginx.service.d/40-sandbox.conf"]}, "masked", False),
        (None, "", False),
    ],
)
def test_a_unit_is_required_once_a_run_has_set_it_up(
    ledger: Any, at_boot: str, is_pending: bool, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(questions, "LEDGER", str(tmp_path / "ledger.json"))
    if ledger:
        (tmp_path / "ledger.json").write_text(json.dumps(ledger, indent=1))
    (tmp_path / "systemctl").write_text(f'#!/bin/sh\n[ $1 = is-active ] && echo inactive || echo "{at_boot}"\n')
    (tmp_path / "systemctl").chmod(0o755)
    command = f"{questions.unit_states_query(['nginx'])}; {questions.pending_units_query(['nginx'])}"
    output = subprocess.check_output(["sh", "-c", command], env={"PATH": f"{tmp_path}:{os.defpath}"}, text=True)
    document = status("web: {shop: {nodes: [d1]}}", d1={"units": output})
    assert document["healthy"] == is_pending
    assert ("`cluster up` is due: it will set up nginx on d1" in screen(document)) == is_pending
    assert document["nodes"]["d1"]["units"] == {"nginx": "inactive"}
