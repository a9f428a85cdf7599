"""Test a delayed replica.

It must not slow down writes. It must keep deleted data until its delay is over. In a failover, it must be the last
choice for the new primary.
"""

import json
from collections.abc import Iterator
from dataclasses import dataclass

import pytest

from .conftest import Stack, running_lab
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills

NODES = ("db1", "db2", "db3")
DELAYED = "db3"
TOPOLOGY = """
name: e2e-late-{engine}
provider: podman
network: {{subnet: 10.89.{subnet}.0/24}}
nodes:
  db1: {{release: {release}}}
  db2: {{release: {release}}}
  db3: {{release: {release}}}
databases:
  main:
    engine: {engine}
    mode: replication
    nodes: [db1, db2, db3]
    delayed: {{db3: 1h}}
    schemas: [shop]
    settings: {{innodb_buffer_pool_size: 64M, performance_schema: "OFF"}}
"""
ENGINES = {"mariadb": ("bookworm", 133), "mysql": ("sid", 134)}
pytestmark = only_in_drills


@dataclass(frozen=True)
class Shop:
    """A database with a delayed replica."""

    stack: Stack
    engine: str

    def sql(self, node: str, text: str) -> str:
        return self.stack.on(node, f'{self.engine} --no-defaults --loose-skip-ssl -BNe "{text}"').strip()

    def look(self, node: str) -> dict:  # type: ignore[type-arg]
        output = self.stack.on(node, "python3 /usr/local/lib/cluster/replication look")
        state: dict = json.loads(output)  # type: ignore[type-arg]
        return state

    def has_schema(self, node: str, schema: str) -> bool:
        return schema in self.sql(node, "SHOW SCHEMAS").split()

    def write(self, schema: str) -> None:
        """Create a schema. Wait until the normal replica has applied it and the delayed one has received it."""
        primary = self.stack.status()["databases"]["main"]["primary"]
        self.sql(primary, f"CREATE SCHEMA {schema}")
        for node in set(NODES) - {primary, DELAYED}:
            wait_for(f"the schema {schema} to reach {node}", lambda node=node: self.has_schema(node, schema), 20)
        if primary != DELAYED:
            self.check_delayed(schema)

    def check_delayed(self, schema: str) -> None:
        """Check that the delayed replica has received the schema, but has not applied it yet."""
        wait_for(
            f"the schema {schema} to reach the delayed replica's relay log", lambda: self.has_received(schema), 30
        )
        assert not self.has_schema(DELAYED, schema)

    def has_received(self, schema: str) -> bool:
        return bool(self.stack.on(DELAYED, f"grep -ls {schema} /var/lib/mysql/relay.0* || true"))

    def invocation_id(self, node: str) -> str:
        return self.stack.on(node, f"systemctl show -p InvocationID {self.engine}")

    def check_healthy(self) -> None:
        self.stack.settle(120)
        assert self.stack.status()["databases"]["main"]["replicas"][DELAYED]["delay_seconds"] in (3600, 7200)

    def run(self, *args: str) -> Done:
        done = cluster(*args, "-C", self.stack.folder, timeout=600)
        assert done.code == 0, done
        return done

    def up(self) -> int:
        done = cluster("up", self.stack.folder, "-o", "json", timeout=900)
        assert done.code == 0, done
        changed: int = done.json["changed"]
        return changed


@pytest.fixture(scope="module", params=list(ENGINES))
def shop(request: pytest.FixtureRequest, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Shop]:
    engine = request.param
    release, subnet = ENGINES[engine]
    text = TOPOLOGY.format(engine=engine, release=release, subnet=subnet)
    with running_lab(tmp_path_factory.mktemp(f"late-{engine}"), text) as stack:
        yield Shop(stack, engine)


def test_a_delayed_replica_lags_and_is_healthy(shop: Shop) -> None:
    shop.write("first")
    assert shop.up() == 0
    shop.check_healthy()
    assert "db3 replica (delayed by 1h)" in cluster("status", shop.stack.folder).out
    assert shop.look(DELAYED)["acknowledges"]


def test_the_delay_survives_a_restart(shop: Shop) -> None:
    shop.stack.on(DELAYED, f"systemctl restart {shop.engine}", 120)
    shop.check_delayed("first")
    shop.check_healthy()


def test_the_delay_survives_a_switchover(shop: Shop) -> None:
    refused = cluster("switchover", "main", "--to", DELAYED, "-C", shop.stack.folder)
    assert refused.code == 1, refused
    assert "db3 is delayed" in refused.err
    shop.run("switchover", "main")
    assert shop.stack.status()["databases"]["main"]["primary"] == "db2"
    assert shop.look(DELAYED)["follows"] == "db2"
    shop.check_delayed("first")
    shop.write("second")
    shop.check_healthy()


def test_a_held_replica_applies_nothing_until_it_is_released(shop: Shop) -> None:
    shop.run("db", "hold", DELAYED)
    assert cluster("status", shop.stack.folder).code == 1
    assert shop.up() == 0
    shop.stack.on(DELAYED, f"systemctl restart {shop.engine}", 120)
    assert shop.look(DELAYED)["sql"] == "No"
    shop.run("db", "release", DELAYED)
    shop.check_delayed("second")
    shop.check_healthy()


def test_changing_the_delay_restarts_no_server(shop: Shop) -> None:
    before = {node: shop.invocation_id(node) for node in NODES}
    path = shop.stack.folder / "topology.yml"
    text = path.read_text()
    path.write_text(text.replace("1h", "2h"))
    assert shop.up() > 0
    assert shop.up() == 0
    assert shop.look(DELAYED)["delay"] == 7200
    shop.check_delayed("first")
    path.write_text(text.replace("    delayed: {db3: 1h}\n", ""))
    assert shop.up() > 0
    wait_for("the replica to catch up after its delay was removed", lambda: shop.has_schema(DELAYED, "second"), 30)
    path.write_text(text)
    assert shop.up() > 0
    assert shop.up() == 0
    shop.write("third")
    shop.check_healthy()
    assert before == {node: shop.invocation_id(node) for node in NODES}


def test_the_delay_survives_a_restart_without_the_primary_and_a_failover(shop: Shop) -> None:
    shop.write("orphaned")
    old = shop.stack.status()["databases"]["main"]["primary"]
    shop.stack.lab.kill(old)
    shop.stack.on(DELAYED, f"systemctl restart {shop.engine}", 120)
    assert not shop.has_schema(DELAYED, "orphaned")
    shop.run("failover", "main", "--yes")
    assert shop.stack.status()["databases"]["main"]["primary"] not in (old, DELAYED)
    shop.check_delayed("orphaned")
    shop.stack.lab.start(old)
    wait_for(f"{old} to be reachable", lambda: shop.stack.status()["nodes"][old]["reachable"], 60)
    shop.run("rejoin", old, "--yes")
    shop.check_healthy()


def test_a_delayed_replica_is_promoted_last_and_applies_all_received_changes(shop: Shop) -> None:
    shop.write("fourth")
    for node in ("db1", "db2"):
        shop.stack.lab.kill(node)
    for _ in range(2):  # no other node can send the received changes again
        shop.stack.on(DELAYED, f"systemctl restart {shop.engine}", 120)
    assert not shop.has_schema(DELAYED, "fourth")
    shop.run("failover", "main", "--accept-loss", "--yes")
    assert shop.has_schema(DELAYED, "third")
    assert shop.has_schema(DELAYED, "fourth")
    for node in ("db1", "db2"):
        shop.stack.lab.start(node)
    for node in ("db2", "db1"):
        wait_for(f"{node} to be reachable", lambda node=node: shop.stack.status()["nodes"][node]["reachable"], 60)
        shop.run("rejoin", node, "--yes")
    shop.run("switchover", "main", "--to", "db1")
    shop.write("fifth")
    shop.check_healthy()
