"""Caches survive the loss of their primary, and lose no write that a replica has confirmed.

`make test` runs some tests. `make drill` runs all faults, and measures how many unconfirmed writes are lost.
"""

import shlex
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from dataclasses import dataclass

import pytest

from cluster_cli.topology.addresses import address_texts
from cluster_cli.topology.caches import CLUSTER_ACCOUNT, SENTINEL_PORT, cache_account
from cluster_node.redis.connection import AnswerError, Connection, Login

from .conftest import Stack, running
from .support.alert_receiver import PATIENCE, Receiver, over, provoke, stand
from .support.cache_writers import Writers
from .support.command import Done, cluster, wait_for
from .support.data_tier import DRILL, only_in_drills
from .support.faults import frozen_on, injected
from .support.lean import lean, with_slow_vrrp

NETWORK = "10.89.154"
VIP, PORT = f"{NETWORK}.100", 6379
NODES = ("c1", "c2", "c3")
GAP_SECONDS, SWITCHOVER_SECONDS = 6.0, 4.0
AWAY_SECONDS, FAILOVER_SECONDS, BRIEF_SECONDS = 15, 3, 2.6
BLOCKED_SECONDS = 3  # Sentinel enters TILT mode if it is blocked for more than two seconds
BUSY = 1 if DRILL else 2  # factor for time limits, because CI runs other labs at the same time
TOPOLOGY = f"""
name: e2e-caches
provider: podman
network: {{subnet: {NETWORK}.0/24}}
nodes: {{c1: {{}}, c2: {{}}, c3: {{}}, bak1: {{}}}}
load_balancers:
  edge: {{nodes: [c1, c2], virtual_ips: [{{address: {VIP}}}]}}
caches:
  sessions:
    nodes: [c1, c2, c3]
    through: edge
    memory: 64m
    backup: true
    accounts: {{shop: {{}}}}
backup: {{nodes: [bak1]}}
"""
MEMCACHED = """\
  pages: {engine: memcached, nodes: [c1], memory: 64m, tls: true}
  parts: {engine: memcached, nodes: [c2], memory: 64m, tls: true, accounts: {shop: {}}}
  plain: {engine: memcached, nodes: [c3], memory: 64m}
"""
# Runs a statement with a client of Memcached on its node, and prints the error if there is one.
MEMCACHED_CLIENT = """
import sys
from dataclasses import replace
sys.path.insert(0, "/usr/local/lib/cluster/memcached")
from cluster_node.memcached.client import connection, session
from cluster_node.memcached.settings import read_settings
settings = read_settings()
settings = replace(settings, accounts={accounts} or settings.accounts)
try:
    with session(settings) as client, connection(settings) as connected:
        print({expression})
except Exception as error:
    print(error)
"""
MONITORING = """
monitoring:
  nodes: [c3]
  interval: 2s
  patience: 4s
  receivers:
    here: {webhook: {url: "http://NETWORK.1:PORT/hook", token: hook_token}}
""".replace("NETWORK", NETWORK)
# Makes a replica connect to its primary with an account that does not exist.
WRONG_ACCOUNT = """python3 -IB -c '
import sys
sys.path.insert(0, "/usr/local/lib/cluster/redis")
from cluster_node.redis.connection import Connection
from cluster_node.redis.settings import read_settings
settings = read_settings()
with Connection(settings.login, settings.address, settings.port) as server:
    server.call("CONFIG", "SET", "masteruser", "nobody")
    server.call("CLIENT", "KILL", "TYPE", "master")
'"""
DRILLS = "cache/sessions"  # name prefix of the drills for this cache
TABLE: list[tuple[str, ...]] = []


@dataclass
class Cache:
    """The cache of the lab."""

    stack: Stack
    login: Login
    address: str = VIP

    def state(self) -> dict:  # type: ignore[type-arg]
        """Return this cache's part of `cluster status`."""
        found: dict = self.stack.status()["caches"]["sessions"]  # type: ignore[type-arg]
        return found

    def primary(self) -> str:
        """Return the node that takes writes. Retry, because on a busy machine the status can briefly show none."""
        found: list[str] = []

        def known() -> list[str]:
            found.extend(filter(None, [self.state()["primary"]]))
            return found

        wait_for("the cache to have a primary", known, 30, every=0.5)
        return found[0]

    def ready(self) -> None:
        """Wait until a primary has two replicas."""

        def complete() -> bool:
            states = [each["state"] for each in self.state()["nodes"].values()]
            return sorted(map(str, states)) == ["primary", "replica", "replica"]

        wait_for("the cache to have one primary and two replicas", complete, 60, every=0.5)
        self.stack.settle()

    def call(self, *words: str) -> object:
        """Return the result of a command to the primary."""
        with Writers(self.address, PORT, self.login).connect() as connection:
            return connection.call(*words)

    def addresses(self) -> dict[str, str]:
        """Return the address of each node."""
        return address_texts(self.stack.workspace.topology, "cluster")

    def under(
        self, what: str, fault: Callable[[Writers], object], replicas: int = 1, *, direct: bool = False
    ) -> Writers:
        """Run a fault while clients write. Add the result to the table, and return it.

        With `direct`, the clients also connect to the servers without the load balancer.
        """
        self.ready()
        others = tuple(self.addresses()[node] for node in NODES if direct)
        with Writers(self.address, PORT, self.login, replicas, others=others) as writers:
            fault(writers)
            writers.go_on()
        self.ready()
        wait = f"WAIT {replicas}" if replicas else "no WAIT"
        lost = len(writers.lost())
        row = (what, wait, str(len(writers.acknowledged)), f"{writers.gap:.2f}", str(lost))
        print("  ".join(row))
        TABLE.append(row)
        assert lost == 0 or not replicas
        return writers


def print_table() -> None:
    """Print all results."""
    rows = [("fault", "confirmed by", "acknowledged", "gap, s", "lost"), *TABLE]
    widths = [max(len(row[i]) for row in rows) for i in range(5)]
    for row in rows:
        print("  ".join(cell.ljust(width) for cell, width in zip(row, widths, strict=True)))


@pytest.fixture(scope="module")
def cache(receiver: Receiver, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cache]:
    folder = tmp_path_factory.mktemp("caches")
    whole = TOPOLOGY.replace("backup: {nodes", f"{MEMCACHED}backup: {{nodes") + MONITORING
    lab = stand(receiver, folder, whole) if DRILL else running(folder, with_slow_vrrp(lean(TOPOLOGY)))
    with lab as stack:
        yield Cache(stack, login(stack))
        print_table()


@pytest.fixture
def open_ports(cache: Cache) -> Iterator[None]:
    """Let this machine connect to the servers and Sentinels, like an application on a node of the cluster."""
    for node in NODES:
        cache.stack.on(node, f"nft insert rule inet cluster input ip saddr {NETWORK}.1 accept")
    yield
    for node in NODES:
        cache.stack.on(node, "systemctl reload cluster-firewall")


def login(stack: Stack) -> Login:
    """Return the account of the application."""
    authority = stack.folder / "root.pem"
    authority.write_text(cluster("certs", "authority", "-C", stack.folder).out)
    password = cluster("secrets", "show", cache_account("sessions", "shop"), "-C", stack.folder).out.strip()
    return Login(str(authority), "shop", [password])


def up(stack: Stack, *words: str) -> Done:
    """Run `cluster up`, which must succeed."""
    done = cluster("up", stack.folder, *words, "-o", "json")
    assert done.code == 0, done
    return done


def changes_nothing(cache: Cache) -> None:
    """Run `cluster up` again, which must keep the current primary."""
    primary = cache.primary()
    assert up(cache.stack, "--full", "--only", "caches", "--no-verify").json["changed"] == 0
    assert cache.primary() == primary


def run(cache: Cache, *words: str) -> Done:
    """Run a command of `cluster`, which must succeed."""
    done = cluster(*words, "-C", cache.stack.folder, "-o", "json")
    assert done.code == 0, done
    return done


def backed_up(cache: Cache, value: str) -> None:
    """Store `value` and back up the cache. Check that the backup node compared the backup with the cache."""
    cache.ready()
    cache.call("SET", "kept", value)
    [made] = run(cache, "backup", "run", "sessions").json["runs"]
    assert made["result"]["proof"]["compared"] > 0


def restored(cache: Cache, value: str) -> None:
    """Check that all nodes return to the last backup, and then to the data from before the restore."""
    cache.call("SET", "kept", "after")
    for words, expected in ((("--to", "cluster"), value), (("--undo",), "after")):
        run(cache, "restore", "sessions", *words, "--yes")
        cache.ready()
        assert cache.call("GET", "kept") == expected
    run(cache, "restore", "sessions", "--delete-previous", "--yes")


def memcached(cache: Cache, node: str, expression: str, **accounts: str) -> str:
    """Evaluate an expression with a Memcached client on a node. Return the value, or the error message."""
    program = MEMCACHED_CLIENT.format(expression=expression, accounts=accounts)
    return cache.stack.on(node, f"python3 -IB -c {shlex.quote(program)}").strip()


def killed(cache: Cache) -> Callable[[Writers], object]:
    """Cut the power of the primary until another node has taken over."""

    def fault(writers: Writers) -> None:
        node = cache.primary()
        cache.stack.lab.kill(node)
        writers.go_on()
        cache.stack.lab.start(node)

    return fault


def server_killed(cache: Cache) -> Callable[[Writers], object]:
    """Kill the primary's process, which systemd starts again at once."""

    def fault(writers: Writers) -> None:
        with injected(cache.stack, f"{DRILLS}/process-killed", cache.primary()):
            writers.go_on()

    return fault


def frozen(cache: Cache) -> Callable[[Writers], object]:
    """Stop the primary's process, and continue it later."""

    def fault(writers: Writers) -> None:
        with injected(cache.stack, f"{DRILLS}/process-frozen", cache.primary()):
            writers.go_on()
            time.sleep(AWAY_SECONDS)

    return fault


def cut_off(cache: Cache) -> Callable[[Writers], object]:
    """Disconnect the primary, and connect it again later."""

    def fault(writers: Writers) -> None:
        node = cache.primary()
        cache.stack.lab.link(node, up=False)
        writers.go_on()
        time.sleep(AWAY_SECONDS)
        cache.stack.lab.link(node, up=True)

    return fault


def ending_during_failover(cache: Cache, name: str, delay: float) -> Callable[[Writers], object]:
    """Inject a drill's fault on the primary. End it `delay` seconds after a Sentinel notices it."""

    def fault(_: Writers) -> None:
        node = cache.primary()
        with ExitStack() as stack:
            sentinels = [
                stack.enter_context(Connection(cache.login, cache.addresses()[each], SENTINEL_PORT))
                for each in NODES
                if each != node
            ]

            def is_down() -> bool:
                rows = [each.call("SENTINEL", "MASTER", "sessions") for each in sentinels]
                return any("s_down" in row[row.index("flags") + 1] for row in rows)

            with injected(cache.stack, f"{DRILLS}/{name}", node):
                wait_for("a Sentinel to consider the primary down", is_down, 10, every=0.01)
                time.sleep(delay)
        time.sleep(FAILOVER_SECONDS)

    return fault


def killed_after_blocked_sentinels(cache: Cache) -> Callable[[Writers], object]:
    """Stop all Sentinels for some seconds, as a busy disk does. Then cut the power of the primary."""

    def fault(writers: Writers) -> None:
        with frozen_on(cache.stack, DRILLS, NODES, "cluster-sentinel"):
            time.sleep(BLOCKED_SECONDS)
        killed(cache)(writers)

    return fault


def killed_beside_blocked_replicas(cache: Cache) -> Callable[[Writers], object]:
    """Kill the primary's process while the replicas do not answer, as on an overloaded machine."""

    def fault(_: Writers) -> None:
        node = cache.primary()
        replicas = [each for each in NODES if each != node]
        with frozen_on(cache.stack, DRILLS, replicas), injected(cache.stack, f"{DRILLS}/process-killed", node):
            time.sleep(AWAY_SECONDS)

    return fault


FAULTS = {
    "node killed": killed,
    "server killed -9": server_killed,
    f"server frozen for {AWAY_SECONDS} s": frozen,
    f"link cut for {AWAY_SECONDS} s, and healed": cut_off,
}


def test_killing_the_primary_loses_nothing(cache: Cache) -> None:
    """Afterwards, `up` changes nothing, and the new primary keeps its role."""
    found = cache.under("node killed", killed(cache))
    assert found.gap <= GAP_SECONDS * BUSY
    changes_nothing(cache)


def test_a_switchover_is_a_short_pause(cache: Cache) -> None:
    before = cache.primary()

    def fault(_: Writers) -> None:
        done = cluster("switchover", "sessions", "-C", cache.stack.folder, "-o", "json")
        assert done.code == 0, done
        assert cache.primary() == done.json["node"] != before

    assert cache.under("switchover", fault).gap <= SWITCHOVER_SECONDS * BUSY


def test_a_backup_is_tested_and_restored(cache: Cache) -> None:
    backed_up(cache, "before")
    restored(cache, "before")


@only_in_drills
@pytest.mark.parametrize("replicas", [1, 0], ids=["confirmed", "unconfirmed"])
@pytest.mark.parametrize("name", FAULTS)
def test_a_fault_loses_no_confirmed_write(cache: Cache, name: str, replicas: int) -> None:
    found = cache.under(name, FAULTS[name](cache), replicas)
    assert found.gap <= GAP_SECONDS
    changes_nothing(cache)


@only_in_drills
@pytest.mark.usefixtures("open_ports")
@pytest.mark.parametrize("delay", [0, 0.3, 0.6])
@pytest.mark.parametrize("name", ["process-frozen", "node-cut-off"])
def test_a_primary_that_returns_during_a_failover_loses_no_write(cache: Cache, name: str, delay: float) -> None:
    """Until Sentinel has reconfigured the last replica, that replica could confirm the old primary's writes."""
    found = cache.under(f"{name}, back after {delay} s", ending_during_failover(cache, name, delay), direct=True)
    assert found.gap <= 2 * GAP_SECONDS  # if the Sentinels' election is a tie, the replicas wait for its end


@only_in_drills
def test_replicas_return_to_a_primary_that_was_briefly_silent(cache: Cache) -> None:
    """The pause is long enough for the replicas to disconnect, but too short for a failover."""
    cache.ready()
    primary, since = cache.primary(), int(time.time())
    pause = f"pkill -STOP redis-server; sleep {BRIEF_SECONDS}; pkill -CONT redis-server"
    found = cache.under(f"server frozen for {BRIEF_SECONDS} s", lambda _: cache.stack.on(primary, pause))
    assert found.gap <= GAP_SECONDS
    assert cache.primary() == primary
    for node in set(NODES) - {primary}:
        assert "reconnecting" in cache.stack.on(node, f"journalctl -u cluster-cache-replica --since @{since}")


@only_in_drills
def test_sentinels_replace_the_primary_soon_after_they_were_blocked(cache: Cache) -> None:
    """By default, Sentinels that were blocked would wait 30 seconds before a failover."""
    found = cache.under("blocked Sentinels, node killed", killed_after_blocked_sentinels(cache))
    assert found.gap <= 2 * GAP_SECONDS


@only_in_drills
def test_a_restarted_primary_waits_for_blocked_replicas(cache: Cache) -> None:
    """The replicas have writes that are not on the primary's disk."""
    cache.under("blocked replicas, server killed -9", killed_beside_blocked_replicas(cache))
    changes_nothing(cache)


@only_in_drills
def test_the_cache_starts_after_a_power_loss_of_all_nodes(cache: Cache) -> None:
    """The former primary does not wait for a node that does not return."""
    cache.ready()
    last = next(node for node in reversed(NODES) if node != cache.primary())
    for node in NODES:
        cache.stack.lab.kill(node)
    for node in NODES:
        if node != last:
            cache.stack.lab.start(node)
    with Writers(VIP, PORT, cache.login):
        cache.stack.lab.start(last)
    cache.ready()
    changes_nothing(cache)


@only_in_drills
def test_a_disconnected_replica_fires_an_alert(cache: Cache, receiver: Receiver) -> None:
    cache.ready()
    node = next(each for each in NODES if each != cache.primary())
    wanted = {("CacheReplicaDisconnected", node)}
    provoke(cache.stack, receiver, {node: WRONG_ACCOUNT}, wanted, 2 * PATIENCE)
    cache.stack.on(node, "systemctl restart cluster-cache")  # the remedy that the docs give for this alert
    over(receiver, wanted)


@only_in_drills
def test_faults_fire_alerts(cache: Cache, receiver: Receiver) -> None:
    """Two of three servers and Sentinels fail. Then the data nearly fills the memory."""
    cache.ready()
    other, left = (node for node in NODES if node != cache.primary())
    wanted = {("CacheServerDown", other), ("CacheNoPrimary", "sessions"), ("CacheNoFailover", left)}
    with frozen_on(cache.stack, DRILLS, (cache.primary(), other), "cluster-cache", "cluster-sentinel"):
        provoke(cache.stack, receiver, {}, wanted, 2 * PATIENCE)
    over(receiver, wanted)
    cache.ready()
    writers = Writers(VIP, PORT, cache.login)
    wanted = {("CacheFilling", cache.primary())}
    with writers.connect() as connection, suppress(AnswerError):  # until writes are refused
        for number in range(100):
            connection.call("SET", f"large:{number}", "x" * 1_000_000, "EX", 120)
    provoke(cache.stack, receiver, {}, wanted, 2 * PATIENCE)
    with writers.connect() as connection:
        connection.call("DEL", *(f"large:{number}" for number in range(100)))
    over(receiver, wanted)


@only_in_drills
def test_a_frozen_memcached_fires_an_alert(cache: Cache, receiver: Receiver) -> None:
    wanted = {("CacheServerDown", node) for node in NODES}
    with frozen_on(cache.stack, DRILLS, NODES, "memcached"):
        provoke(cache.stack, receiver, {}, wanted)
    over(receiver, wanted)


@only_in_drills
def test_memcached_keeps_its_keys_when_its_accounts_change(cache: Cache) -> None:
    secret = cluster("secrets", "show", "memcached_parts.shop", "-C", cache.stack.folder).out.strip()
    memcached(cache, "c2", "client.set('kept', 'yes', 3600)", shop=secret)
    topology = cache.stack.folder / "topology.yml"
    topology.write_text(topology.read_text().replace("true, accounts: {shop:", "true, accounts: {store:"))
    up(cache.stack, "--only", "caches")
    assert memcached(cache, "c2", "client.get('kept')") == "yes"
    assert "Auth failure" in memcached(cache, "c2", "client.get('kept')", shop=secret)


@only_in_drills
def test_changing_a_password_and_the_certificates_loses_no_write(cache: Cache) -> None:
    """A Memcached server that has no accounts keeps its keys, too."""
    serial = "connected.getpeercert()['serialNumber']"
    before = {node: memcached(cache, node, serial) for node in ("c1", "c2")}
    memcached(cache, "c1", "client.set('kept', 'yes', 3600)")

    def change(_: Writers) -> None:
        for words in (
            ("secrets", "rotate", cache_account("sessions", CLUSTER_ACCOUNT)),
            ("certs", "renew", "--force"),
        ):
            done = cluster(*words, "-C", cache.stack.folder)
            assert done.code == 0, done

    assert cache.under("password and certificates", change).gap <= SWITCHOVER_SECONDS * BUSY
    assert all(int(memcached(cache, node, serial), 16) != int(old, 16) for node, old in before.items())
    assert memcached(cache, "c1", "client.get('kept')") == "yes"


@only_in_drills
def test_a_new_node_takes_the_place_of_the_primary(cache: Cache) -> None:
    """The new node copies the data. Then the old primary leaves the cache."""
    topology, old = cache.stack.folder / "topology.yml", cache.primary()
    text = topology.read_text().replace("bak1: {}", "bak1: {}, c4: {}")
    staying = ", ".join(node for node in (*NODES, "c4") if node != old)

    def change(_: Writers) -> None:
        for nodes in ("c1, c2, c3, c4", staying):
            topology.write_text(text.replace("nodes: [c1, c2, c3]", f"nodes: [{nodes}]"))
            up(cache.stack)

    assert cache.under("primary replaced", change).gap <= SWITCHOVER_SECONDS * BUSY
    assert list(cache.state()["nodes"]) == staying.split(", ")


@only_in_drills
def test_the_engine_changes_without_losing_data(tmp_path_factory: pytest.TempPathFactory) -> None:
    """From Redis to Valkey and back while clients write. Valkey needs Debian 13, so the test has its own lab."""
    network = "10.89.156"
    text = TOPOLOGY.replace(NETWORK, network).replace("e2e-caches", "e2e-engines") + "lab: {release: trixie}\n"
    with running(tmp_path_factory.mktemp("engines"), text) as stack:
        cache, topology = Cache(stack, login(stack), f"{network}.100"), stack.folder / "topology.yml"
        for engine in ("valkey", "redis"):

            def change(_: Writers, engine: str = engine) -> None:
                topology.write_text(text.replace("  sessions:\n", f"  sessions:\n    engine: {engine}\n"))
                up(stack)

            assert cache.under(f"change to {engine}", change).gap <= GAP_SECONDS
            assert cache.state()["engine"] == engine
            servers = [stack.on(node, "pgrep -l -- -server") for node in NODES]
            assert all(f"{engine}-server" in each for each in servers), servers
            backed_up(cache, engine)
            restored(cache, engine)
