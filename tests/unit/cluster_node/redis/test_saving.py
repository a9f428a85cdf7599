"""Saving a snapshot is retried while the server runs a child process. Other errors are reported at once."""

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.redis import saving
from cluster_node.redis.connection import AnswerError


class Server:
    """A server that replies to BGSAVE with each of these errors in turn, and then saves."""

    def __init__(self, *errors: str) -> None:
        self.errors = list(errors)

    def call(self, _command: str) -> None:
        if self.errors:
            raise AnswerError(self.errors.pop(0))

    def info(self, _section: str) -> dict[str, str]:
        return {"rdb_bgsave_in_progress": "0", "rdb_last_bgsave_status": "ok"}


def test_saving_is_retried_only_if_the_server_is_busy(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(saving, "PERIOD", 0)
    busy = Server("ERR Background save already in progress", "ERR Another child process: can't BGSAVE right now.")
    saving.save_snapshot(busy)  # type: ignore[arg-type]
    assert not busy.errors
    with pytest.raises(RefusedError, match="could not save a snapshot: NOPERM"):
        saving.save_snapshot(Server("NOPERM this user has no permissions"))  # type: ignore[arg-type]
