"""A node in GTID domain 0 returns to the domain of its group, with a number that no node has used."""

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.galera import numbering
from cluster_node.mariadb.gtid import GAP

WRONG = "1\t0-11-90\t0-11-90,7-11-5000,7-12-30\n"


def statements(monkeypatch: pytest.MonkeyPatch, state: str, *tables: str) -> list[str]:
    """Run the program for domain 7, and return what it sends.

    `tables` are the successive answers about earlier jumps. Only the jump after the last one succeeds.
    """
    sent: list[str] = []
    answers, remaining = iter(["", "wsrep_ready\tOFF\n", "wsrep_ready\tON\n", state]), list(tables)

    def run(*words: str) -> str:
        sent.append(words[-1])
        if "INSERT" not in words[-1]:
            return remaining.pop(0)
        if remaining:
            raise RefusedError("Duplicate entry")
        return ""

    monkeypatch.setattr(numbering, "output", lambda *_: next(answers))
    monkeypatch.setattr(numbering, "run", run)
    monkeypatch.setattr(numbering.time, "sleep", lambda _: None)
    monkeypatch.setattr(numbering.sys, "argv", ["galera-numbering", "7", "--wait"])
    numbering.main()
    return sent


@pytest.mark.parametrize("state", ["1\t7-11-5000\t7-11-5000\n", "1\t3-11-0\t\n", "0\t0-11-90\t0-11-90\n"])
def test_other_domains_and_servers_without_group_gtids_are_left_alone(monkeypatch, state) -> None:
    assert statements(monkeypatch, state) == []


def test_the_domain_is_set_before_the_numbers_jump(monkeypatch) -> None:
    domain, jump = statements(monkeypatch, WRONG, "0\t0\n")
    assert "wsrep_gtid_domain_id = 7;" in domain
    assert f"wsrep_gtid_seq_no = {5000 + 2 * GAP};" in jump


def test_a_node_jumps_beyond_the_simultaneous_jump_of_another(monkeypatch) -> None:
    last = statements(monkeypatch, WRONG, "0\t0\n", f"1\t{5000 + 2 * GAP}\n")[-1]
    assert f"VALUES (2, {5000 + 4 * GAP})" in last


def test_the_role_does_not_wait_for_a_server_that_needs_a_restart_to_join(monkeypatch, capsys) -> None:
    monkeypatch.setattr(numbering, "output", lambda *_: "wsrep_ready\tOFF\n")
    monkeypatch.setattr(numbering.sys, "argv", ["galera-numbering", "7"])
    monkeypatch.setattr(numbering.time, "sleep", lambda _: pytest.fail("it waits"))
    numbering.main()
    assert capsys.readouterr().out == ""
