"""MySQL's replication account gets its passwords and privileges."""

from typing import Any

import pytest

from cluster_node.replication.mysql import account
from cluster_node.replication.settings import Settings

PASSWORDS = ("new", "old")


class Server:
    """A server with one account. `two` is whether the account has two passwords."""

    def __init__(
        self, *, exists: bool = True, correct: bool = True, two: bool = True, privileges: str = ""
    ) -> None:
        self.exists, self.correct, self.two = exists, correct, two
        self.privileges = privileges or "REPLICATION SLAVE, BACKUP_ADMIN"

    def rows(self, sql: str, *_: object) -> list[dict[str, Any]]:
        if sql.startswith("SHOW GRANTS"):
            return [{"grants": f"GRANT {self.privileges} ON *.* TO `cluster_replication`@`%`"}]
        return [{"correct": self.correct, "second": "x" if self.two else None}] if self.exists else []


def statements(
    monkeypatch: pytest.MonkeyPatch,
    server: Server,
    accepted: tuple[str, ...],
    passwords: tuple[str, ...] = PASSWORDS,
) -> list[str]:
    """Return the first and the last word of each statement, and the password between them."""
    monkeypatch.setattr(account, "accepts_password", lambda _, password: password in accepted)
    settings = Settings("mysql", "db1", 3306, {}, "", "", "cluster_replication", passwords)
    generated = account.replication_statements(server, settings)  # type: ignore[arg-type]
    return [f"{sql.split(' ')[0]} {' '.join(values[1:])} {sql.split(' ')[-1]}" for sql, *values in generated]


def test_a_correct_account_is_not_changed(monkeypatch: pytest.MonkeyPatch) -> None:
    assert statements(monkeypatch, Server(), PASSWORDS) == []
    assert statements(monkeypatch, Server(two=False), ("new",), ("new",)) == []


def test_a_new_account_gets_both_passwords(monkeypatch: pytest.MonkeyPatch) -> None:
    executed = statements(monkeypatch, Server(exists=False), ())
    assert executed[0].startswith("CREATE")
    assert executed[1:4] == ["ALTER old %s", "ALTER  PASSWORD", "ALTER new PASSWORD"]
    assert executed[-1].startswith("GRANT")


@pytest.mark.parametrize("accepted", [("old",), ("another", "old"), ()])
def test_wrong_passwords_are_replaced(monkeypatch: pytest.MonkeyPatch, accepted: tuple[str, ...]) -> None:
    assert statements(monkeypatch, Server(), accepted) == ["ALTER old %s", "ALTER  PASSWORD", "ALTER new PASSWORD"]


def test_an_outdated_second_password_is_removed(monkeypatch: pytest.MonkeyPatch) -> None:
    assert statements(monkeypatch, Server(), PASSWORDS, ("new",)) == ["ALTER new %s", "ALTER  PASSWORD"]


def test_wrong_privileges_are_replaced(monkeypatch: pytest.MonkeyPatch) -> None:
    executed = statements(monkeypatch, Server(privileges="ALL PRIVILEGES"), PASSWORDS)
    assert [sql.split(" ")[0] for sql in executed] == ["REVOKE", "GRANT"]
    assert statements(monkeypatch, Server(correct=False), PASSWORDS)[0].endswith("UNLOCK")
