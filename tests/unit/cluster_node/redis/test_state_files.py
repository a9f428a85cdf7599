"""Edits to the configuration files of the server and of Sentinel. Both programs also rewrite these files."""

from cluster_node.redis.settings import Settings
from cluster_node.redis.state_files import (
    monitored_primary,
    new_sentinel_lines,
    server_lines,
    updated_sentinel_lines,
)

C1, C2, C3, GONE = (f"10.0.0.{number}" for number in (11, 12, 13, 99))
NODES = {"c1": C1, "c2": C2, "c3": C3}
SETTINGS = Settings("sessions", "redis", C1, 6379, NODES, NODES, "", "", "", False, "", "cluster", [])


def test_a_former_primary_follows_the_new_one() -> None:
    lines = ["maxmemory 1", "appendonly yes", f"replicaof {C3} 6379"]
    assert server_lines(lines, SETTINGS, C2) == ["appendonly yes", f"replicaof {C2} 6379", "replica-priority 0"]
    assert server_lines(lines, SETTINGS, C1) == ["appendonly yes"]


def test_a_new_sentinel_watches_the_primary() -> None:
    lines = new_sentinel_lines(SETTINGS, C2)
    assert lines == [f"sentinel monitor sessions {C2} 6379 2"]
    assert monitored_primary(lines) == C2


def test_removed_nodes_are_forgotten() -> None:
    kept = [
        "sentinel myid id",
        f"sentinel known-replica sessions {C2} 6379",
        f"sentinel known-sentinel sessions {C3} 1 id",
    ]
    gone = [
        "port 0",
        "",
        "sentinel auth-user s x",
        f"sentinel known-replica sessions {GONE} 6379",
        f"sentinel known-sentinel sessions {GONE} 26379 id",
    ]
    lines = list(updated_sentinel_lines([f"sentinel monitor sessions {C1} 6379 3", *kept, *gone], SETTINGS))
    assert lines == [f"sentinel monitor sessions {C1} 6379 2", *kept]
