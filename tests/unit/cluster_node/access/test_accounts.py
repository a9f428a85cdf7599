"""Accounts of operators are created, changed and locked."""

import pwd
from types import SimpleNamespace

import pytest

from cluster_node.access import accounts

ACCOUNTS = {
    "alice": (1001, "cluster operator"),
    "bob": (1002, "Bob"),
    "carol": (1003, "Carol"),
    "news": (9, "news"),
}


def passwd_entry(name: str) -> SimpleNamespace:
    uid, gecos = ACCOUNTS[name]
    return SimpleNamespace(pw_name=name, pw_uid=uid, pw_gecos=gecos)


@pytest.fixture(autouse=True)
def machine(monkeypatch: pytest.MonkeyPatch) -> None:
    """Fake the accounts. An earlier run created alice and bob, but was killed before adding alice to the group."""
    monkeypatch.setattr(accounts.grp, "getgrnam", lambda _: SimpleNamespace(gr_mem=["bob", "gone"]))
    monkeypatch.setattr(accounts.pwd, "getpwall", lambda: [passwd_entry(name) for name in ACCOUNTS])
    monkeypatch.setattr(accounts.pwd, "getpwnam", passwd_entry)
    monkeypatch.setattr(accounts, "is_locked", lambda _: False)
    assert pwd.getpwnam is passwd_entry


def test_managed_accounts_are_recognised_by_their_group_or_gecos_field() -> None:
    assert list(accounts.managed_accounts()) == ["alice", "bob"]


def test_conflicts_with_unmanaged_accounts_are_reported() -> None:
    conflicts = list(accounts.find_conflicts(["alice", "bob", "carol", "news"], accounts.managed_accounts()))
    assert [text.split(" ")[0] for text in conflicts] == ["carol", "news"]
    assert "usermod -aG cluster-operators carol" in conflicts[0]
    assert "a system account" in conflicts[1]


def test_accounts_are_created_added_to_the_group_and_locked() -> None:
    steps = [
        description for description, _ in accounts.plan_changes(["alice", "dave"], accounts.managed_accounts())
    ]
    assert steps == ["alice added to cluster-operators", "dave created"]
    assert [description for description, _ in accounts.plan_locks(["bob"])] == ["bob locked"]


def test_a_locked_account_is_unlocked_if_it_is_configured(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(accounts, "is_locked", lambda _: True)
    assert [description for description, _ in accounts.plan_changes(["bob"], accounts.managed_accounts())] == [
        "bob unlocked"
    ]


def test_keys_are_restricted_unless_the_role_is_admin() -> None:
    operators = [
        {"name": "alice", "role": "admin", "keys": ["ssh-ed25519 A"], "principal": "operator-alice"},
        {"name": "dave", "role": "operator", "keys": ["ssh-ed25519 D"], "principal": "operator-dave"},
    ]
    files = {
        row["path"]: row.get("content", row.get("state"))
        for row in accounts.sshd_files(operators, ["alice", "bob"])
    }
    assert files["/etc/ssh/cluster_operators/alice"] == "ssh-ed25519 A\n"
    assert files["/etc/ssh/cluster_operators/dave"] == "restrict,pty ssh-ed25519 D\n"
    assert files["/etc/ssh/auth_principals/dave"] == "operator-dave\n"
    assert files["/etc/ssh/cluster_operators/bob"] == files["/etc/ssh/auth_principals/bob"] == "absent"
