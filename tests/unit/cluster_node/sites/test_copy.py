"""An incomplete copy of the other site's data is never installed as this site's data."""

from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.sites import copy


def test_a_fetch_that_was_killed_after_an_earlier_exchange_is_refused(tmp_path, monkeypatch):
    def killed(*_):
        raise KeyboardInterrupt

    data = SimpleNamespace(path=str(tmp_path / "mysql"), is_mounted=False, make_aside_folder=lambda: None)
    (tmp_path / "mysql.before-1").mkdir()
    monkeypatch.setattr(copy, "read_pair", lambda _: SimpleNamespace(engine="mariadb", copy_source=str))
    monkeypatch.setattr(copy, "DataDirectory", lambda _: data)
    monkeypatch.setattr(copy, "hold_lock", nullcontext)
    monkeypatch.setattr(copy, "receive", killed)
    monkeypatch.setattr(copy, "read_json", lambda _: {"began": 1})
    monkeypatch.setattr(copy, "server_steps", lambda _: SimpleNamespace(refuse_running_server=lambda: None))
    with pytest.raises(KeyboardInterrupt):
        copy.fetch("main", "db1")
    with pytest.raises(RefusedError, match="is incomplete"):
        copy.install_copy("main", "seed")
