"""Starting a Galera group on restored data."""

from pathlib import Path

from cluster_node.backup_source.exchange.mariadb import MariaDB

STATE = "# GALERA saved state\nuuid:    6d91c247-0337-11f2-9663-aee669aa3f9c\nseqno:   10\nsafe_to_bootstrap: {}\n"


def test_a_node_may_bootstrap_despite_the_state_of_an_earlier_group(tmp_path: Path) -> None:
    (tmp_path / "grastate.dat").write_text(STATE.format(0))
    (tmp_path / "gvwstate.dat").touch()
    MariaDB(str(tmp_path)).allow_bootstrap()
    assert {path.name: path.read_text() for path in tmp_path.iterdir()} == {"grastate.dat": STATE.format(1)}


def test_no_state_is_created_for_data_that_never_belonged_to_a_group(tmp_path: Path) -> None:
    MariaDB(str(tmp_path)).allow_bootstrap()
    assert list(tmp_path.iterdir()) == []
