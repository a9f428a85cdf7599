"""New database settings are first tried on one node: the node that clients use least."""

from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from cluster_cli.collections.ansible_collections.cluster.core.plugins.action.settings_trial import least_used_node
from cluster_cli.collections.ansible_collections.cluster.core.plugins.modules import settings_trial

MEMBERS = ["db1", "db2", "db3"]


def state(usage: int, *, able: bool = True) -> dict[str, Any]:
    return {"able": able, "usage": usage}


@pytest.mark.parametrize(
    ("states", "chosen"),
    [
        ({"db1": state(2), "db2": state(1), "db3": state(0)}, "db3"),
        ({"db1": state(1), "db2": state(0), "db3": state(0)}, "db2"),
        ({"db1": state(1), "db2": state(0, able=False)}, ""),  # no node could serve clients meanwhile
        ({"db1": state(0, able=False), "db2": state(0, able=False)}, ""),
        ({"db2": state(0)}, "db2"),  # cluster up -n db2
        ({}, ""),
    ],
)
def test_the_node_that_clients_use_least_is_first(states: dict[str, dict[str, Any]], chosen: str) -> None:
    assert least_used_node(states, MEMBERS) == chosen


def test_the_message_names_the_settings_and_not_their_values() -> None:
    message = settings_trial.failure_message(
        "mariadb", ["tmpdir", "innodb_page_size"], "Plugin 'InnoDB' failed", is_healthy=True
    )
    assert message.startswith(
        "mariadb does not work with the new innodb_page_size, tmpdir: Plugin 'InnoDB' failed. "
    )


@pytest.mark.usefixtures("unit")
def test_a_server_left_stopped_is_started_before_the_next_trial(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    """Otherwise the new settings would be neither checked nor tried on that server."""
    (tmp_path / "settings.cnf").write_text("[mysqld]\n")
    running: list[str] = []

    def run_command(command: Any, **_: object) -> tuple[int, str, str]:
        return int("is-active" in command and not running), "", ""

    params = {"unit": "mariadb", "client": ["mariadb"], "config": str(tmp_path / "settings.cnf"), "content": "new"}
    params |= {"in_use": "true", "healthy": "true", "validate": "true %s", "settings": {}, "my_cnf": ""}
    trial = settings_trial.Trial(SimpleNamespace(params=params, check_mode=False, run_command=run_command))
    monkeypatch.setattr(trial.rollback, "restore", lambda: running.append("mariadb"))
    assert trial.state() == {"able": True, "usage": 1}
