"""The delay of a replica can be changed. A "held" replica is paused: it receives changes, but applies none."""

from pathlib import Path

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.replication import catch_up, delay, follow, paths, resume
from cluster_node.replication.engines import ENGINES
from tests.unit.cluster_node.replication.conftest import Node
from tests.unit.cluster_node.replication.fake_server import Server

both_engines = pytest.mark.parametrize("engine", ["mariadb", "mysql"])


@both_engines
def test_the_delay_changes_only_if_it_is_outdated(
    node: Node, monkeypatch: pytest.MonkeyPatch, engine: str
) -> None:
    server = node(Server(running="Yes"), engine, delay=3600)
    waited = list[str]()
    monkeypatch.setattr(type(ENGINES[engine]), "wait_until_applied", lambda *_: waited.append("7-1-9") or True)
    delay.set_delay()
    assert waited  # received changes are applied first
    assert any("DELAY = 3600" in sql.upper() for sql in server.executed)
    assert server.executed[-1] == ENGINES[engine].start
    server.delay = 3600
    server.executed.clear()
    delay.set_delay()
    assert server.executed == []


@both_engines
def test_a_delayed_replica_is_healthy_even_with_unapplied_changes(
    node: Node, monkeypatch: pytest.MonkeyPatch, engine: str
) -> None:
    monkeypatch.setattr(type(ENGINES[engine]), "wait_until_applied", lambda *_: False)
    node(Server(delay=3600, running="Yes"), engine)
    assert follow.check_health() == {}
    node(Server(running="Yes"), engine)
    with pytest.raises(RefusedError):
        follow.check_health()


@both_engines
@pytest.mark.parametrize(
    ("seconds", "includes", "hurries"), [(3600, [False, True], 1), (3600, [True, True], 0), (0, [True], 0)]
)
def test_catching_up_skips_the_delay_only_if_the_replica_is_behind(
    node: Node, monkeypatch: pytest.MonkeyPatch, engine: str, seconds: int, includes: list[bool], hurries: int
) -> None:
    calls, engine_class, remaining = list[str](), type(ENGINES[engine]), list(includes)
    monkeypatch.setattr(engine_class, "apply_without_delay", lambda *_: calls.append("now") or "")
    monkeypatch.setattr(engine_class, "includes", lambda *_: remaining.pop(0))
    catch_up.catch_up(node(Server(delay=seconds), engine), "7-1-9")  # type: ignore[arg-type]
    assert len(calls) == hurries


@both_engines
def test_a_held_replica_applies_nothing_until_its_release(
    node: Node, monkeypatch: pytest.MonkeyPatch, engine: str
) -> None:
    server = node(Server(delay=3600, running="Yes"), engine, delay=60)
    monkeypatch.setattr(type(ENGINES[engine]), "includes", lambda *_: False)
    monkeypatch.setattr(type(ENGINES[engine]), "wait_until_applied", lambda *_: True)
    delay.hold()
    assert (server.io, server.sql) == ("Yes", "No")
    delay.set_delay()
    with pytest.raises(RefusedError, match="cluster db release db3"):
        follow.follow("db2")
    with pytest.raises(RefusedError, match="cluster db release db3"):
        catch_up.catch_up(server, "7-1-9")  # type: ignore[arg-type]
    assert follow.check_health() == {}
    follow.stop_receiving()
    resume.resume()
    assert (server.io, server.sql) == ("No", "No")
    delay.release()
    assert (server.io, server.sql) == ("Yes", "Yes")
    assert not Path(paths.HELD).exists()
