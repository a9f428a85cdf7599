"""Firewall rules: access for the control machine, and failures while rules are persisted or removed."""

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.cluster.core.plugins.modules import firewall


def rule(**overrides: Any) -> dict[str, Any]:
    return {"protocol": "tcp", "port": 22, "addresses": [], "sources": ["10.0.0.0/24"], **overrides}


class RefusedError(Exception):
    """Raised by the fake `fail_json`."""


class Module:
    def __init__(self, rules: list[dict[str, Any]]) -> None:
        self.params = {"rules": rules}

    def fail_json(self, msg: str, **_: str) -> None:
        raise RefusedError(msg)


@pytest.mark.parametrize(
    ("caller", "rules", "inside"),
    [
        ("10.0.0.7 50000 10.0.0.11 22", [rule()], True),
        ("::ffff:10.0.0.7 50000 ::ffff:10.0.0.11 22", [rule()], True),
        ("127.0.0.1 50000 127.0.0.1 22", [], True),
        ("192.0.2.7 50000 10.0.0.11 22", [rule()], False),
        ("192.0.2.7 50000 10.0.0.11 22", [rule(sources=["10.0.0.0/24", "192.0.2.0/24"])], True),
        ("192.0.2.7 50000 10.0.0.11 22", [rule(sources=["0.0.0.0/0"])], True),
        ("10.0.0.7 50000 10.0.0.11 2222", [rule()], False),
        ("10.0.0.7 50000 10.0.0.11 2222", [rule(port=2200, last_port=2222)], True),
        ("10.0.0.7 50000 10.0.0.11 2223", [rule(port=2200, last_port=2222)], False),
        ("10.0.0.7 50000 10.0.0.11 22", [rule(protocol="udp")], False),
        ("10.0.0.7 50000 10.0.0.11 22", [rule(addresses=["10.0.0.12"])], False),
        ("10.0.0.7 50000 10.0.0.11 22", [rule(addresses=["10.0.0.11"])], True),
        ("fe80::7 50000 fe80::11 22", [rule(sources=["0.0.0.0/0"])], False),
    ],
)
def test_the_caller_is_accepted_only_if_a_rule_matches_or_it_is_local(
    caller: str, rules: list[dict[str, Any]], inside: bool
) -> None:
    assert firewall.rules_accept(rules, caller) is inside


@pytest.mark.parametrize(
    ("caller", "rules", "line"),
    [
        ("192.0.2.7 5 10.0.0.11 22", [rule()], "firewall: {operators: [192.0.2.7/32]}"),
        ("192.0.2.7 5 10.0.0.11 2222", [rule()], "firewall: {open: [{port: 2222, sources: [192.0.2.7/32]}]}"),
        ("fe80::7 5 fe80::11 22", [rule()], "firewall: {operators: [fe80::7/128]}"),
        ("10.0.0.7 5 10.0.0.11 22", [rule(addresses=["10.1.0.11"])], "`ssh: {host: 10.1.0.11}`"),
    ],
)
def test_the_error_shows_the_line_to_add_to_the_topology(
    monkeypatch: pytest.MonkeyPatch, caller: str, rules: list[dict[str, Any]], line: str
) -> None:
    monkeypatch.setattr(firewall, "client_connection", lambda: caller)
    with pytest.raises(RefusedError) as raised:
        firewall.require_access(Module(rules))
    assert line in str(raised.value)
    assert caller.split()[0] in str(raised.value)


def test_without_ssh_no_access_can_be_lost(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(firewall, "client_connection", lambda: "")
    firewall.require_access(Module([]))


class Node:
    """A node on which the module runs.

    Attributes:
        failing: The prefixes of the commands that fail.
        nft: Whether nft is installed.
    """

    check_mode = False

    def __init__(self, *failing: str, nft: bool = True, **params: Any) -> None:
        self.failing, self.nft = failing, nft
        self.params = {"content": "new", "unit": "unit", "state": "present", "rules": [], **params}

    def run_command(self, args: list[str], **_: str) -> tuple[int, str, str]:
        failed = " ".join(args).startswith(self.failing or ("none",))
        return int(failed), "", "reason" if failed else ""

    def get_bin_path(self, _name: str) -> str | None:
        return "/usr/sbin/nft" if self.nft else None

    def fail_json(self, msg: str, **_: str) -> None:
        raise RefusedError(msg)


@pytest.fixture
def files(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Path:
    """Keep the files of the firewall in the test's temporary directory."""
    for name in ("RULES", "UNIT", "DROP_IN", "BOOT_LINK"):
        monkeypatch.setattr(firewall, name, str(tmp_path / name))
    monkeypatch.setattr(firewall.firewall_rollback, "TOKEN", str(tmp_path / "token"))
    monkeypatch.setattr(firewall.firewall_rollback, "LOCK", str(tmp_path / "lock"))
    monkeypatch.setattr(firewall, "ledger", SimpleNamespace(record_file=str, add=lambda *_: None))
    return tmp_path


def test_rules_on_disk_are_restored_if_the_unit_does_not_start(files: Path) -> None:
    """Otherwise the next boot would load the new file, because the rollback timer restores only the live rules."""
    (files / "RULES").write_text("old")
    with pytest.raises(RefusedError, match=r"systemctl start .* failed: reason"):
        firewall.persist(Node("systemctl start"))
    assert (files / "RULES").read_text() == "old"


def test_files_are_removed_even_if_nft_is_not_installed(files: Path) -> None:
    node = Node(nft=False, state="absent")
    assert firewall.needed_action(node) == ("none", [])
    (files / "UNIT").write_text("unit")
    assert firewall.needed_action(node)[0] == "remove"
    firewall.remove(node)
    assert not (files / "UNIT").exists()


def test_a_failed_removal_is_reported(files: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(firewall.firewall_rollback, "loaded_table", lambda _: "table")
    (files / "RULES").write_text("old")
    with pytest.raises(RefusedError, match="was not removed: nft cannot delete the table: reason"):
        firewall.remove(Node("nft delete", state="absent"))
    assert (files / "RULES").exists()


@pytest.mark.parametrize("outdated", ["", "RULES", "UNIT", "DROP_IN", "BOOT_LINK", "token", "table"])
def test_rules_are_loaded_only_if_something_is_outdated(
    files: Path, monkeypatch: pytest.MonkeyPatch, outdated: str
) -> None:
    """`outdated` names the one item that is out of date. Each case that loads the rules also reports a diff."""
    texts = {"RULES": "new", "UNIT": "unit", "DROP_IN": firewall.DROP_IN_TEXT, "BOOT_LINK": "", "token": ""}
    for name, text in texts.items():
        (files / name).write_text(text)
    monkeypatch.setattr(firewall, "client_connection", lambda: "")
    monkeypatch.setattr(firewall.firewall_rollback, "loaded_table", lambda _: "table" * (outdated != "table"))
    monkeypatch.setattr(firewall, "render_table", lambda *_: "table")
    if outdated == "BOOT_LINK":
        (files / outdated).unlink()
    elif outdated in texts:
        (files / outdated).write_text("other")
    action, diff = firewall.needed_action(Node())
    assert action == ("load" if outdated else "none")
    assert [part["before"] != part["after"] for part in diff] == [True] * bool(outdated)


@pytest.mark.parametrize(
    ("properties", "expected"),
    [
        (f"{firewall.UNIT}\n\nno\n\n/lib/nftables.service\n{firewall.DROP_IN}\nno\n", True),
        (f"{firewall.UNIT}\n\nyes\n\n/lib/nftables.service\n{firewall.DROP_IN}\nno\n", False),
        (f"{firewall.UNIT}\n\nno\n\n/lib/nftables.service\n\nno\n", False),  # the drop-in was not read
        ("", False),  # systemctl failed
    ],
)
def test_daemon_reload_is_skipped_only_if_systemd_has_read_both_files(properties, expected):
    module = SimpleNamespace(run_command=lambda _: (0, properties, ""))
    assert firewall.systemd_has_read_units(module) is expected
