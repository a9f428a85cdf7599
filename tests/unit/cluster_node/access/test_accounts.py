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


def entry(name: str) -> SimpleNamespace:
    uid, gecos = ACCOUNTS[name]
    return SimpleNamespace(pw_name=name, pw_uid=uid, pw_gecos=gecos)


@pytest.fixture(autouse=True)
def machine(monkeypatch: pytest.MonkeyPatch) -> None:
    """The program created bob but not carol, and was killed before it added alice to the group."""
    monkeypatch.setattr(accounts.grp, "getgrnam", lambda _: SimpleNamespace(gr_mem=["bob", "gone"]))
    monkeypatch.setattr(accounts.pwd, "getpwall", lambda: [entry(name) for name in ACCOUNTS])
    monkeypatch.setattr(accounts.pwd, "getpwnam", entry)
    monkeypatch.setattr(accounts, "is_locked", lambda _: False)
    assert pwd.getpwnam is entry


def test_managed_accounts_have_the_group_or_the_mark() -> None:
    assert list(accounts.accounts()) == ["alice", "bob"]


def test_accounts_of_others_are_reported() -> None:
    conflicts = list(accounts.conflicts(["alice", "bob", "carol", "news"], accounts.accounts()))
    assert [text.split(" ")[0] for text in conflicts] == ["carol", "news"]
    assert "usermod -aG cluster-operators carol" in conflicts[0]
    assert "a system account" in conflicts[1]


def test_accounts_are_created_added_to_the_group_and_locked() -> None:
    done = [what for what, _ in accounts.steps(["alice", "dave"], accounts.accounts())]
    assert done == ["alice added to cluster-operators", "dave created", "bob locked"]


def test_a_locked_account_is_unlocked_if_it_is_wanted(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(accounts, "is_locked", lambda _: True)
    assert [what for what, _ in accounts.steps(["bob"], accounts.accounts())] == ["bob unlocked"]


def test_keys_are_restricted_unless_the_role_is_admin() -> None:
    people = [
        {"name": "alice", "role": "admin", "keys": ["ssh-ed25519 A"], "principal": "operator-alice"},
        {"name": "dave", "role": "operator", "keys": ["ssh-ed25519 D"], "principal": "operator-dave"},
    ]
    files = {row["path"]: row.get("content", row.get("state")) for row in accounts.files(people, ["alice", "bob"])}
    assert files["/etc/ssh/cluster_operators/alice"] == "ssh-ed25519 A\n"
    assert files["/etc/ssh/cluster_operators/dave"] == "restrict,pty ssh-ed25519 D\n"
    assert files["/etc/ssh/auth_principals/dave"] == "operator-dave\n"
    assert files["/etc/ssh/cluster_operators/bob"] == files["/etc/ssh/auth_principals/bob"] == "absent"
