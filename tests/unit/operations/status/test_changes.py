"""The differences between two consecutive status documents are reported."""

from typing import Any

from cluster_cli.operations.status.changes import find_changes


def document(**parts: Any) -> dict[str, Any]:
    """Return the status of a healthy cluster, with the given top-level keys replaced."""
    return {"problems": [], "alerts": [], "virtual_ips": {}, "databases": {}, **parts}


def alert(severity: str, state: str = "firing", summary: str = "web1 is slow") -> dict[str, Any]:
    return {"name": "Slow", "severity": severity, "state": state, "summary": summary}


def vip_status(*holders: str) -> dict[str, Any]:
    return document(virtual_ips={"10.0.0.100": {"holders": list(holders)}})


def database_status(primary: str | None, guarantee: str = "all is safe") -> dict[str, Any]:
    return document(databases={"main": {"primary": primary, "guarantee": guarantee}})


def test_unchanged_problems_are_not_reported_again() -> None:
    status = vip_status("lb1") | {"problems": ["web1: the disk is 91 % full"], "alerts": [alert("warning")]}
    assert find_changes(status, status) == []


def test_new_and_solved_problems_are_reported() -> None:
    reported = find_changes(
        document(problems=["lb1: chrony is failed"]), document(problems=["web2: nginx is failed"])
    )
    assert reported == [
        {"kind": "worse", "what": "web2: nginx is failed"},
        {"kind": "better", "what": "resolved: lb1: chrony is failed"},
    ]


def test_a_problem_with_another_value_is_not_reported_again() -> None:
    old = document(problems=["lb1: the clock is +0.123 s off", "web1: the disk is 91 % full"])
    new = document(problems=["lb1: the clock is -12.5 s off", "web1: the disk is 92 % full"])
    assert find_changes(old, new) == []


def test_problems_of_different_nodes_and_addresses_are_distinguished() -> None:
    for old, new in (
        ("web1 does not answer", "web2 does not answer"),
        ("virtual IP 10.0.0.100 is held by no node", "virtual IP 10.0.0.101 is held by no node"),
    ):
        assert len(find_changes(document(problems=[old]), document(problems=[new]))) == 2


def test_a_moved_virtual_ip_is_reported() -> None:
    assert find_changes(vip_status("lb1"), vip_status("lb2")) == [
        {"kind": "moved", "what": "virtual IP 10.0.0.100: lb2 (was lb1)"}
    ]
    (released,) = find_changes(vip_status("lb1"), vip_status())
    assert released["what"] == "virtual IP 10.0.0.100: no node (was lb1)"


def test_a_new_primary_and_a_changed_guarantee_are_reported() -> None:
    reported = [
        change["what"] for change in find_changes(database_status("db1"), database_status("db2", "one may fail"))
    ]
    assert reported == ["primary of database main: db2 (was db1)", "database main: one may fail (was all is safe)"]


def test_an_alert_that_is_also_a_problem_is_reported_once() -> None:
    (fired,) = find_changes(document(), document(alerts=[alert("warning")]))
    assert fired == {"kind": "worse", "what": "alert Slow: web1 is slow"}
    both = document(alerts=[alert("critical")], problems=["alert Slow: web1 is slow"])
    assert len(find_changes(document(), both)) == 1
    assert find_changes(document(), document(alerts=[alert("warning", "silenced")])) == []
