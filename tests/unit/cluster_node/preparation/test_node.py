"""The changes that the role `base` makes on a node, and the problems that the role reports."""

import json
import time
from pathlib import Path

import pytest

from cluster_node.preparation import node

HOSTS = [{"address": "10.0.0.1", "names": ["db1.lab", "db1"]}, {"address": "10.0.0.2", "names": ["db2"]}]
BLOCK = "# BEGIN cluster lab\n10.0.0.1\tdb1.lab db1\n10.0.0.2\tdb2\n# END cluster lab\n"


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("", f"127.0.0.1\tlocalhost\n{BLOCK}"),
        ("127.0.0.1 localhost\n127.0.1.1 db1.old db1\n", f"127.0.0.1 localhost\n127.0.1.1\tdb1.old\n{BLOCK}"),
        ("127.0.0.1 localhost\n127.0.1.1 db1.lab DB1\n", f"127.0.0.1 localhost\n{BLOCK}"),
        ("127.0.0.1 localhost\n10.9.9.9 db2\n# db2 moved\n", f"127.0.0.1 localhost\n# db2 moved\n{BLOCK}"),
        (
            "127.0.0.1 localhost\n10.7.7.7 printer # ours\n",
            f"127.0.0.1 localhost\n10.7.7.7 printer # ours\n{BLOCK}",
        ),
        (
            f"127.0.0.1 localhost\n{BLOCK.replace('db2', 'db9')}::1 ip6\n",
            f"127.0.0.1 localhost\n::1 ip6\n{BLOCK}",
        ),
    ],
)
def test_unrelated_lines_of_etc_hosts_are_kept(before: str, after: str) -> None:
    assert node.merged_hosts(before, HOSTS, "db1", "lab") == after
    assert node.merged_hosts(after, HOSTS, "db1", "lab") == after


@pytest.mark.parametrize(
    ("current", "after"), [("DB1", "DB1"), ("db1.lab", "db1.lab"), ("db1.old", "db1"), ("db2", "db1")]
)
def test_a_valid_hostname_is_not_changed(current: str, after: str) -> None:
    assert node.choose_hostname(current, "db1", HOSTS) == after


def test_only_repositories_added_by_cluster_are_listed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node.packages.apt, "SOURCES", str(tmp_path / "sources"))
    (tmp_path / "sources.d").mkdir()
    for name in ("debian.sources", "cluster-mysql.sources", ".cluster-xcluster-a.sources"):
        (tmp_path / "sources.d" / name).touch()
    assert node.packages.added_repositories() == ["mysql"]


def test_unmanaged_ssh_keys_are_kept() -> None:
    before = 'from="10.0.0.9" ssh-ed25519 AAAA1 old comment\nssh-rsa AAAA2 friend'
    keys = ["ssh-ed25519 AAAA1 new comment", "ssh-ed25519 AAAA3 me"]
    after = node.merged_keys(before, keys)
    assert after == before + "\nssh-ed25519 AAAA3 me\n"
    assert node.merged_keys(after, keys) == after


def test_a_replaced_key_of_the_operator_is_removed() -> None:
    before = "ssh-ed25519 AAAA1 operator of lab\nssh-ed25519 AAAA2 operator of other\nssh-ed25519 AAAA3 me\n"
    both = ["ssh-ed25519 AAAA1 operator of lab", "ssh-ed25519 AAAA4 operator of lab"]
    after = node.merged_keys(before, both)
    assert after == before + "ssh-ed25519 AAAA4 operator of lab\n"
    assert node.merged_keys(after, both[1:]) == after.replace(both[0] + "\n", "")


@pytest.mark.parametrize(
    ("off", "words"), [(0, ""), (299, ""), (-7530, "2 h 5 min behind"), (400, "0 h 6 min ahead")]
)
def test_a_wrong_clock_is_reported(off: int, words: str) -> None:
    problems = " ".join(node.clock_problems(time.time() - off, 300))
    assert words in problems
    assert bool(problems) == bool(words)


def test_a_full_disk_is_reported() -> None:
    assert "The disk is nearly full: / has" in " ".join(node.disk_problems(10**9))
    assert list(node.disk_problems(0)) == []


@pytest.mark.parametrize(
    ("key", "path"),
    [
        ("net.ipv4.ip_forward", "net/ipv4/ip_forward"),
        ("net.ipv4.conf.eth0/1.arp_ignore", "net/ipv4/conf/eth0.1/arp_ignore"),
        ("net/ipv4/conf/eth0.1/arp_ignore", "net/ipv4/conf/eth0.1/arp_ignore"),
    ],
)
def test_a_sysctl_key_is_converted_to_its_path(key: str, path: str) -> None:
    assert node.sysctl_path(key) == f"/proc/sys/{path}"


UNITS = "/etc/systemd/system"
MANAGED_FILES = {
    f"{UNITS}/keepalived.service.d/40-sandbox.conf": "1",
    f"{UNITS}/haproxy.service.d/40-sandbox.conf": "2",
    f"{UNITS}/prometheus-node-exporter.service.d/40-sandbox.conf": "3",
    f"{UNITS}/cluster-backup.target": "4",
    f"{UNITS}/cluster-standby@.service": "5",
    f"{UNITS}/mariadb@orders.service.d/40-sandbox.conf": "6",
    f"{UNITS}/mariadb.service.d/40-sandbox.conf": "7",
}


@pytest.mark.parametrize(
    ("wanted", "ended"),
    [
        (["haproxy", "prometheus-node-exporter"], [
            "keepalived", "cluster-standby@orders", "mariadb@orders", "cluster-backup.target",
        ]),
        (["keepalived", "haproxy", "mariadb@orders", "cluster-standby@orders", "cluster-backup.target"],
         ["prometheus-node-exporter"]),
        ([], []),
    ],
)  # fmt: skip
def test_unneeded_units_are_found(monkeypatch: pytest.MonkeyPatch, wanted: list[str], ended: list[str]) -> None:
    """A running unit is unneeded if `cluster` set it up and it is not in `wanted`.

    Units that `cluster` has not set up (nginx) are never reported, and neither is the database server `mariadb`.
    """
    running = {
        *ended,
        "haproxy",
        "nginx",
        "mariadb",
        "prometheus",
        "mariadb@theirs",
    }

    def fake_run(*args: str) -> tuple[int, str, str]:
        if "list-units" in args:
            names = sorted(unit for unit in running if unit.startswith(args[-1].removesuffix("*.service")))
            return 0, "".join(f"{name}.service loaded active running x\n" for name in names), ""
        if "is-enabled" in args:
            return 0, "alias\n", ""
        return (0 if args[-1] in running else 3), "", ""

    monkeypatch.setattr(node, "run", fake_run)
    monkeypatch.setattr(node, "read_text", lambda _: json.dumps(MANAGED_FILES))
    assert node.unneeded_units(wanted) == ended


def test_an_unneeded_timer_is_found(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(node, "run", lambda *_: (0, "enabled\n", ""))
    monkeypatch.setattr(node, "read_text", lambda _: json.dumps({f"{UNITS}/renew.timer": "1"}))
    assert node.unneeded_units(["haproxy"], ["renew.timer", "theirs.timer"]) == ["renew.timer"]
