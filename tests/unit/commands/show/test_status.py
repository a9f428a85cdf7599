"""The output of `cluster status` on an 80-column terminal."""

import io
from typing import Any

import pytest
from rich.console import Console

from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.show.columns import Columns
from cluster_cli.commands.show.status import status_screen
from cluster_cli.operations.status.answers import parse_system

NAMES = ("lb1", "lb2", "web1", "web2", "db1", "db2", "db3")
GUARANTEE = "every acknowledged write is on 3 nodes; 1 node can fail"


def node(number: int, **changes: Any) -> dict[str, Any]:
    """Return a healthy node with twelve services and an address in a second network."""
    address = f"10.89.44.{number}"
    addresses = {"cluster": address, "management": f"10.0.1.{number}"}
    units = {f"unit{i}": "active" for i in range(12)}
    return {
        "address": address,
        "addresses": addresses,
        "reachable": True,
        "units": units,
        "disk_percent": 35,
    } | changes


def document(*problems: str, **nodes: dict[str, Any]) -> dict[str, Any]:
    """Return the status of a healthy stack, except for these problems and nodes."""
    up, down = {"up": True}, {"up": False}
    return {
        "cluster": "shop",
        "at": "2026-11-28T10:00:01+00:00",
        "problems": list(problems),
        "healthy": not problems,
        "nodes": {name: node(11 + i) | nodes.get(name, {}) for i, name in enumerate(NAMES)},
        "time": {name: {"stratum": 3, "synchronised": True, "offset_seconds": 0.00002} for name in NAMES},
        "virtual_ips": {"10.89.44.100": {"load_balancer": "edge", "prefer": "lb1", "holders": ["lb1"]}},
        "load_balancers": {
            "edge": {
                "engine": "haproxy",
                "backends": {
                    "shop": {"one_at_a_time": False, "servers": {"web1": up, "web2": up}},
                    "main-write": {"one_at_a_time": True, "servers": {"db1": up, "db2": down, "db3": down}},
                },
            }
        },
        "databases": {
            "main": {
                "engine": "mariadb",
                "mode": "galera",
                "addresses": {"write": "10.89.44.100:3306", "read": "10.89.44.100:3307"},
                "guarantee": GUARANTEE,
                "may_fail": 1,
                "fenced": False,
                "primary": "db1",
                "nodes": {name: {"state": "Synced"} for name in ("db1", "db2", "db3")},
                "replicas": {},
                "standby": {},
                "spares": [],
                "restore": None,
            }
        },
        "backups": {},
        "logs": {},
        "alerts": [],
    }


def render_lines(status: dict[str, Any]) -> list[str]:
    """Render the status on an 80-column terminal, and return the lines."""
    console = Console(file=io.StringIO(), width=80, force_terminal=True, color_system=None)
    console.print(status_screen(status))
    return console.file.getvalue().splitlines()  # type: ignore[attr-defined, no-any-return]


def test_a_healthy_node_is_one_line_of_at_most_80_columns() -> None:
    """Even with load balancers, web servers and a database, each node takes one line, and no text is truncated."""
    lines = render_lines(document())
    assert [line.split()[:3] for line in lines[3:10]] == [
        [name, f"10.89.44.{11 + i}", "ok"] for i, name in enumerate(NAMES)
    ]
    assert len(lines) <= 18
    assert max(map(len, lines)) <= 80
    assert "…" not in "".join(lines)
    assert any(GUARANTEE in line for line in lines)


def test_problems_follow_the_summary() -> None:
    """Problems are printed in full after the summary, and the affected nodes are marked."""
    reason = "ssh: connect to host 10.89.44.14 port 22: Connection timed out during banner exchange"
    unreachable = f"web2 does not answer ({reason})"
    lines = render_lines(document("lb1: haproxy is failed", unreachable, web2={"reachable": False}))
    assert lines[:2] == ["shop is not healthy  10:00:01 UTC", "  lb1: haproxy is failed"]
    assert " ".join(line.strip() for line in lines[2:4]) == unreachable
    assert next(line for line in lines if line.startswith("lb1 ")).split()[2] == "problem"
    assert next(line for line in lines if line.startswith("web2 ")).endswith("no answer")


def test_pending_reboots_are_shown_but_do_not_make_the_cluster_unhealthy() -> None:
    assert parse_system(Outcome(0, "0.5\n99.1\n 12%\n", ""))["needs_reboot"] is False
    facts = parse_system(Outcome(0, "0.5\n99.1\n 12%\nreboot\n", ""))
    lines = render_lines(document(web1=facts, web2=facts))
    assert lines[0].startswith("shop is healthy")
    assert "reboot web1, web2" in lines[1]


def test_a_command_suggested_for_several_problems_is_shown_once() -> None:
    fenced = "database main is fenced and accepts no writes; run `cluster db unfence main`"
    status = document("db1: is cut off", "db2: is cut off", "lb1: haproxy is failed", fenced)
    commands = ["cluster recover", "cluster recover", "cluster logs -n lb1", "cluster db unfence main"]
    assert render_lines(status | {"next": commands})[1:8] == [
        "  db1: is cut off",
        "  db2: is cut off",
        "    next: cluster recover",
        "  lb1: haproxy is failed",
        "    next: cluster logs -n lb1",
        f"  {fenced}",
        "",
    ]


def test_the_addresses_of_a_database_mention_tls() -> None:
    """The line with the addresses states that TLS is required."""
    (line,) = (line for line in render_lines(document()) if "write at" in line)
    assert line.split(maxsplit=2) == ["over", "TLS", "write at 10.89.44.100:3306, read at 10.89.44.100:3307"]


def test_an_unreachable_server_is_not_in_reserve() -> None:
    """A server is shown as "in reserve" only if it could take over."""
    (line,) = (line for line in render_lines(document(db3={"reachable": False})) if "main-write" in line)
    assert line.split(maxsplit=2)[2] == "db1, in reserve: db2, DOWN: db3"


@pytest.mark.parametrize("width", [20, 40, 80])
def test_columns_wrap_and_lose_no_word(width: int) -> None:
    """Text is never truncated, at any width. If the last column does not fit, it starts on the next line."""
    console = Console(file=io.StringIO(), width=width, force_terminal=True, color_system=None)
    console.print(Columns([("virtual IP 10.89.44.100", GUARANTEE)]))
    text = console.file.getvalue()  # type: ignore[attr-defined]
    assert " ".join(text.split()) == f"virtual IP 10.89.44.100 {GUARANTEE}"
