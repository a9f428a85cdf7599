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
from tests.figures import report, report_outage

from .conftest import Stack, running_lab
from .support.alert_receiver import ALERT_TIMEOUT, Receiver, alerting_lab, trigger_alerts, wait_until_resolved
from .support.cache_writers import Writers
from .support.command import Done, cluster, wait_for
from .support.data_tier import DRILL, only_in_drills
from .support.faults import frozen_on, injected_fault
from .support.lean import with_slow_vrrp, without_hardening

NETWORK = "10.89.154"
VIP, PORT = f"{NETWORK}.100", 6379
NODES = ("c1", "c2", "c3")
GAP_SECONDS, SWITCHOVER_SECONDS = 6.0, 4.0
TIED_SECONDS = 2 * GAP_SECONDS  # if the Sentinels' vote is tied, replicas wait until the election ends
OUTAGE_SECONDS, FAILOVER_SECONDS, BRIEF_SECONDS = 15, 3, 2.6
BLOCKED_SECONDS = 3  # Sentinel enters TILT mode if it is blocked for more than two seconds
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
    accounts: {{shop: {{commands: [CONFIG GET]}}}}
backup: {{nodes: [bak1]}}
"""
MEMCACHED = """\
  pages: {engine: memcached, nodes: [c1], memory: 64m, login: false}
  parts: {engine: memcached, nodes: [c2], memory: 64m, tls: true, accounts: {shop: {}}}
  plain: {engine: memcached, nodes: [c3], memory: 64m, login: false, tls: false}
"""
# Evaluates an expression with a Memcached client on the server's node. It prints the value or the error.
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
# Slows down a server's snapshots by this many microseconds for each key, and ends a running copy.
SAVE_DELAY = WRONG_ACCOUNT.replace('"masteruser", "nobody"', '"rdb-key-save-delay", {}').replace(
    '"master"', '"replica"'
)
# Runs on the load balancer. While the primary is disabled, 14 clients connect, and 10 of them give up. Half of the
# clients send a byte. Prints how many connections reach the primary afterwards.
IMPATIENT_CLIENTS = """
import csv, socket, time
def ask(command):
    with socket.socket(socket.AF_UNIX) as admin:
        admin.connect("/run/haproxy/admin.sock")
        admin.sendall(command.encode() + b"\\n")
        return admin.makefile().readlines()
def count():
    return sum(int(row["stot"]) for row in csv.DictReader(ask("show stat")) if row["svname"] == "{primary}")
before = count()
ask("disable server sessions-cache/{primary}")
clients = [socket.create_connection({address}) for _ in range(14)]
for client in clients[::2]:
    client.sendall(bytes([22]))
time.sleep(0.3)
for client in clients[:10]:
    client.close()
time.sleep(0.3)
ask("enable server sessions-cache/{primary}")
time.sleep(2)
print(count() - before)
"""
DRILL_PREFIX = "cache/sessions"  # name prefix of the drills for this cache


@dataclass
class Cache:
    """The cache of the lab."""

    stack: Stack
    login: Login
    address: str = VIP

    def state(self) -> dict:  # type: ignore[type-arg]
        """Return this cache's part of `cluster status`."""
        state: dict = self.stack.status()["caches"]["sessions"]  # type: ignore[type-arg]
        return state

    def primary(self) -> str:
        """Return the primary. Retry, because the status can briefly show no primary on a busy machine."""
        primaries: list[str] = []

        def poll() -> list[str]:
            primaries.extend(filter(None, [self.state()["primary"]]))
            return primaries

        wait_for("the cache to have a primary", poll, 30, every=0.5)
        return primaries[0]

    def wait_until_ready(self) -> None:
        """Wait until a primary has two replicas."""

        def is_complete() -> bool:
            states = [node["state"] for node in self.state()["nodes"].values()]
            return sorted(map(str, states)) == ["primary", "replica", "replica"]

        wait_for("the cache to have one primary and two replicas", is_complete, 60, every=0.5)
        self.stack.settle()

    def call(self, *args: str) -> object:
        """Send a command to the primary, and return the result."""
        with Writers(self.address, PORT, self.login).connect() as connection:
            return connection.call(*args)

    def addresses(self) -> dict[str, str]:
        """Return the address of each node."""
        return address_texts(self.stack.workspace.topology, "cluster")

    def run_fault(
        self,
        label: str,
        fault: Callable[[Writers], object],
        replicas: int = 1,
        *,
        direct: bool = False,
        aim: float | None = GAP_SECONDS,
    ) -> None:
        """Inject a fault while clients write. Check that no confirmed write is lost, and report the gap.

        With `direct`, the clients also connect to the servers without the load balancer.
        """
        self.wait_until_ready()
        others = tuple(self.addresses()[node] for node in NODES if direct)
        with Writers(self.address, PORT, self.login, replicas, other_addresses=others) as writers:
            fault(writers)
            writers.wait_for_writes()
        self.wait_until_ready()
        lost = len(writers.lost())
        report_outage(f"cache, {label}{'' if replicas else ', without WAIT'}: gap", writers.gap, aim=aim)
        if replicas:
            assert lost == 0
        else:
            report(f"cache, {label}, without WAIT: lost", lost, "writes")


@pytest.fixture(scope="module")
def cache(receiver: Receiver, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Cache]:
    folder = tmp_path_factory.mktemp("caches")
    full_topology = TOPOLOGY.replace("backup: {nodes", f"{MEMCACHED}backup: {{nodes") + MONITORING
    lab = (
        alerting_lab(receiver, folder, full_topology)
        if DRILL
        else running_lab(folder, with_slow_vrrp(without_hardening(TOPOLOGY)))
    )
    with lab as stack:
        yield Cache(stack, application_login(stack))


@pytest.fixture
def open_ports(cache: Cache) -> Iterator[None]:
    """Let this machine connect to the servers and Sentinels, like an application on a node of the cluster."""
    for node in NODES:
        cache.stack.on(node, f"nft insert rule inet cluster input ip saddr {NETWORK}.1 accept")
    yield
    for node in NODES:
        cache.stack.on(node, "systemctl reload cluster-firewall")


def application_login(stack: Stack) -> Login:
    """Return the application's credentials."""
    authority = stack.folder / "root.pem"
    authority.write_text(cluster("certs", "authority", "-C", stack.folder).out)
    password = cluster("secrets", "show", cache_account("sessions", "shop"), "-C", stack.folder).out.strip()
    return Login(str(authority), "shop", [password])


def up(stack: Stack, *args: str) -> Done:
    """Run `cluster up`, which must succeed."""
    done = cluster("up", stack.folder, *args, "-o", "json")
    assert done.code == 0, done
    return done


def check_up_changes_nothing(cache: Cache) -> None:
    """Check that another `cluster up` changes nothing and keeps the current primary."""
    primary = cache.primary()
    assert up(cache.stack, "--full", "--only", "caches", "--no-verify").json["changed"] == 0
    assert cache.primary() == primary


def run(cache: Cache, *args: str) -> Done:
    """Run a `cluster` command, which must succeed."""
    done = cluster(*args, "-C", cache.stack.folder, "-o", "json")
    assert done.code == 0, done
    return done


def check_backup(cache: Cache, value: str) -> None:
    """Store `value` and back up the cache. Check that the backup node compared the backup with the cache."""
    cache.wait_until_ready()
    cache.call("SET", "kept", value)
    [backup] = run(cache, "backup", "run", "sessions").json["runs"]
    assert backup["result"]["proof"]["compared"] > 0


def check_restore_and_undo(cache: Cache, value: str) -> None:
    """Check that a restore brings back the last backup, and that the undo brings back the previous data."""
    cache.call("SET", "kept", "after")
    for args, expected in ((("--to", "cluster"), value), (("--undo",), "after")):
        run(cache, "restore", "sessions", *args, "--yes")
        cache.wait_until_ready()
        assert cache.call("GET", "kept") == expected
    run(cache, "restore", "sessions", "--delete-previous", "--yes")


def eval_memcached(cache: Cache, node: str, expression: str, **accounts: str) -> str:
    """Evaluate an expression with a Memcached client on a node. Return the value, or the error message."""
    program = MEMCACHED_CLIENT.format(expression=expression, accounts=accounts)
    return cache.stack.on(node, f"python3 -IB -c {shlex.quote(program)}").strip()


def kill_node(cache: Cache) -> Callable[[Writers], object]:
    """Return a fault that powers the primary off until another node has taken over."""

    def fault(writers: Writers) -> None:
        node = cache.primary()
        cache.stack.lab.kill(node)
        writers.wait_for_writes()
        cache.stack.lab.start(node)

    return fault


def kill_server(cache: Cache) -> Callable[[Writers], object]:
    """Return a fault that kills the primary's process. systemd restarts the process immediately."""

    def fault(writers: Writers) -> None:
        with injected_fault(cache.stack, f"{DRILL_PREFIX}/process-killed", cache.primary()):
            writers.wait_for_writes()

    return fault


def freeze_server(cache: Cache) -> Callable[[Writers], object]:
    """Return a fault that freezes the primary's process, and resumes it later."""

    def fault(writers: Writers) -> None:
        with injected_fault(cache.stack, f"{DRILL_PREFIX}/process-frozen", cache.primary()):
            writers.wait_for_writes()
            time.sleep(OUTAGE_SECONDS)

    return fault


def disconnect_node(cache: Cache) -> Callable[[Writers], object]:
    """Return a fault that disconnects the primary, and reconnects it later."""

    def fault(writers: Writers) -> None:
        node = cache.primary()
        cache.stack.lab.set_link(node, up=False)
        writers.wait_for_writes()
        time.sleep(OUTAGE_SECONDS)
        cache.stack.lab.set_link(node, up=True)

    return fault


def return_during_failover(cache: Cache, name: str, delay: float) -> Callable[[Writers], object]:
    """Return a fault that makes the primary fail and then return while the failover is in progress.

    `name` is the fault of `cluster drill` to inject. It ends `delay` seconds after a Sentinel has noticed it.
    """

    def fault(_: Writers) -> None:
        node = cache.primary()
        with ExitStack() as stack:
            sentinels = [
                stack.enter_context(Connection(cache.login, cache.addresses()[peer], SENTINEL_PORT))
                for peer in NODES
                if peer != node
            ]

            def is_down() -> bool:
                rows = [peer.call("SENTINEL", "MASTER", "sessions") for peer in sentinels]
                return any("s_down" in row[row.index("flags") + 1] for row in rows)

            with injected_fault(cache.stack, f"{DRILL_PREFIX}/{name}", node):
                wait_for("a Sentinel to consider the primary down", is_down, 10, every=0.01)
                time.sleep(delay)
        time.sleep(FAILOVER_SECONDS)

    return fault


def block_sentinels_then_kill(cache: Cache) -> Callable[[Writers], object]:
    """Return a fault that briefly freezes all Sentinels, as a busy disk does, and then powers the primary off."""

    def fault(writers: Writers) -> None:
        with frozen_on(cache.stack, DRILL_PREFIX, NODES, "cluster-sentinel"):
            time.sleep(BLOCKED_SECONDS)
        kill_node(cache)(writers)

    return fault


def kill_with_blocked_replicas(cache: Cache) -> Callable[[Writers], object]:
    """Return a fault that kills the primary's process while the replicas hang, as on an overloaded machine."""

    def fault(_: Writers) -> None:
        node = cache.primary()
        replicas = [peer for peer in NODES if peer != node]
        with (
            frozen_on(cache.stack, DRILL_PREFIX, replicas),
            injected_fault(cache.stack, f"{DRILL_PREFIX}/process-killed", node),
        ):
            time.sleep(OUTAGE_SECONDS)

    return fault


FAULTS = {
    "node killed": kill_node,
    "server killed -9": kill_server,
    f"server frozen for {OUTAGE_SECONDS} s": freeze_server,
    f"link cut for {OUTAGE_SECONDS} s, and healed": disconnect_node,
}


def test_a_switchover_loses_nothing(cache: Cache) -> None:
    before = cache.primary()

    def fault(_: Writers) -> None:
        done = cluster("switchover", "sessions", "-C", cache.stack.folder, "-o", "json")
        assert done.code == 0, done
        assert cache.primary() == done.json["node"] != before

    cache.run_fault("switchover", fault, aim=SWITCHOVER_SECONDS)


@only_in_drills
@pytest.mark.parametrize("replicas", [1, 0], ids=["confirmed", "unconfirmed"])
@pytest.mark.parametrize("name", FAULTS)
def test_a_fault_loses_no_confirmed_write(cache: Cache, name: str, replicas: int) -> None:
    cache.run_fault(name, FAULTS[name](cache), replicas)
    check_up_changes_nothing(cache)


@only_in_drills
@pytest.mark.usefixtures("open_ports")
@pytest.mark.parametrize("delay", [0, 0.3, 0.6])
@pytest.mark.parametrize("name", ["process-frozen", "node-cut-off"])
def test_a_primary_that_returns_during_a_failover_loses_no_write(cache: Cache, name: str, delay: float) -> None:
    """No replica may confirm a write to the old primary if that write will be lost.

    The risk exists until Sentinel has pointed the last replica at the new primary.
    """
    cache.run_fault(
        f"{name}, back after {delay} s", return_during_failover(cache, name, delay), direct=True, aim=TIED_SECONDS
    )


@only_in_drills
def test_only_clients_that_still_wait_reach_the_primary(cache: Cache) -> None:
    """Abandoned connections could overload a new primary, so that it fails its health check."""
    cache.wait_until_ready()
    program = IMPATIENT_CLIENTS.format(primary=cache.primary(), address=(VIP, PORT))
    connections = int(cache.stack.on(cache.stack.holder(VIP), f"python3 -c {shlex.quote(program)}"))
    assert 4 <= connections <= 7  # monitoring also connects, every two seconds


@only_in_drills
def test_replicas_reconnect_to_a_primary_that_was_briefly_frozen(cache: Cache) -> None:
    """The pause is long enough for the replicas to disconnect, but too short for a failover."""
    cache.wait_until_ready()
    primary, since = cache.primary(), int(time.time())
    pause = f"pkill -STOP redis-server; sleep {BRIEF_SECONDS}; pkill -CONT redis-server"
    cache.run_fault(f"server frozen for {BRIEF_SECONDS} s", lambda _: cache.stack.on(primary, pause))
    assert cache.primary() == primary
    for node in set(NODES) - {primary}:
        assert "reconnecting" in cache.stack.on(node, f"journalctl -u cluster-cache-replica --since @{since}")


@only_in_drills
def test_sentinels_replace_the_primary_soon_after_they_were_blocked(cache: Cache) -> None:
    """The failover must be quick, although by default Sentinels wait 30 seconds after they were blocked."""
    cache.run_fault("blocked Sentinels, node killed", block_sentinels_then_kill(cache), aim=TIED_SECONDS)


@only_in_drills
def test_a_restarted_primary_waits_for_blocked_replicas(cache: Cache) -> None:
    """No confirmed write is lost if the primary restarts while its replicas hang.

    The replicas then have writes that are not on the primary's disk.
    """
    cache.run_fault("blocked replicas, server killed -9", kill_with_blocked_replicas(cache), aim=None)
    check_up_changes_nothing(cache)


@only_in_drills
def test_the_cache_starts_after_a_power_loss_of_all_nodes(cache: Cache) -> None:
    """One replica stays off at first. The former primary must accept writes without waiting for it."""
    cache.wait_until_ready()
    last = next(node for node in reversed(NODES) if node != cache.primary())
    cache.call("SET", "before the power loss", "kept")  # no snapshot has this key
    for node in NODES:
        cache.stack.lab.kill(node)
    for node in NODES:
        if node != last:
            cache.stack.lab.start(node)
    with Writers(VIP, PORT, cache.login):
        cache.stack.lab.start(last)
    cache.wait_until_ready()
    assert cache.call("GET", "before the power loss") == "kept"
    check_up_changes_nothing(cache)


@only_in_drills
def test_a_replica_takes_over_if_the_primary_stays_off_after_a_power_loss(cache: Cache) -> None:
    cache.wait_until_ready()
    old = cache.primary()
    for node in NODES:
        cache.stack.lab.kill(node)
    for node in set(NODES) - {old}:
        cache.stack.lab.start(node)
    wait_for("a replica to take over", lambda: cache.state()["primary"], 120, every=2)
    cache.stack.lab.start(old)
    cache.wait_until_ready()


@only_in_drills
def test_replicas_that_are_still_copying_are_not_promoted(cache: Cache) -> None:
    """Both replicas lose their disks, and the primary hangs while they copy its data."""
    cache.wait_until_ready()
    primary = cache.primary()
    cache.call("MSET", *(word for number in range(3000) for word in (f"key:{number}", "value")))
    cache.stack.on(primary, SAVE_DELAY.format(30000))
    for node in set(NODES) - {primary}:
        wipe = "rm /var/lib/cluster-cache/sessions/dump.rdb"
        cache.stack.on(node, f"systemctl stop cluster-cache && {wipe} && systemctl start cluster-cache")
    assert "cannot fail over" in str(cache.stack.status()["problems"])
    with frozen_on(cache.stack, DRILL_PREFIX, [primary], "cluster-cache"):
        time.sleep(OUTAGE_SECONDS)
    cache.stack.on(primary, SAVE_DELAY.format(0))
    cache.wait_until_ready()
    assert (cache.primary(), cache.call("GET", "key:2999")) == (primary, "value")


@pytest.mark.usefixtures("open_ports")
def test_an_application_can_confirm_the_primary_that_a_sentinel_names(cache: Cache) -> None:
    cache.wait_until_ready()
    with Connection(cache.login, cache.addresses()[NODES[0]], SENTINEL_PORT) as sentinel:
        assert sentinel.info("sentinel")["sentinel_masters"] == "1"
        address, _ = sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "sessions")
    with Connection(cache.login, address, PORT) as server:
        assert server.call("ROLE")[0] == "master"
        assert server.call("CONFIG", "GET", "masteruser")[1] == "cluster_replica"
        assert server.call("CONFIG", "GET", "client-output-buffer-limit")[1].count(" 268435456 0 0") == 1
        with pytest.raises(AnswerError, match="NOPERM"):
            server.call("CLIENT", "LIST")


@only_in_drills
def test_a_disconnected_replica_fires_an_alert(cache: Cache, receiver: Receiver) -> None:
    cache.wait_until_ready()
    node = next(name for name in NODES if name != cache.primary())
    alerts = {("CacheReplicaDisconnected", node)}
    trigger_alerts(cache.stack, receiver, {node: WRONG_ACCOUNT}, alerts, 2 * ALERT_TIMEOUT)
    cache.stack.on(node, "systemctl restart cluster-cache")  # the remedy that the docs give for this alert
    wait_until_resolved(receiver, alerts)


@only_in_drills
def test_faults_fire_alerts(cache: Cache, receiver: Receiver) -> None:
    """Alerts fire when the server and the Sentinel hang on two of three nodes, and when memory is nearly full."""
    cache.wait_until_ready()
    other, survivor = (node for node in NODES if node != cache.primary())
    alerts = {("CacheServerDown", other), ("CacheNoPrimary", "sessions"), ("CacheNoFailover", survivor)}
    with frozen_on(cache.stack, DRILL_PREFIX, (cache.primary(), other), "cluster-cache", "cluster-sentinel"):
        trigger_alerts(cache.stack, receiver, {}, alerts, 2 * ALERT_TIMEOUT)
    wait_until_resolved(receiver, alerts)
    cache.wait_until_ready()
    writers = Writers(VIP, PORT, cache.login)
    alerts = {("CacheFilling", cache.primary())}
    with writers.connect() as connection, suppress(AnswerError):  # until writes are refused
        for number in range(100):
            connection.call("SET", f"large:{number}", "x" * 1_000_000, "EX", 120)
    trigger_alerts(cache.stack, receiver, {}, alerts, 2 * ALERT_TIMEOUT)
    with writers.connect() as connection:
        connection.call("DEL", *(f"large:{number}" for number in range(100)))
    wait_until_resolved(receiver, alerts)


@only_in_drills
def test_a_frozen_memcached_fires_an_alert(cache: Cache, receiver: Receiver) -> None:
    alerts = {("CacheServerDown", node) for node in NODES}
    with frozen_on(cache.stack, DRILL_PREFIX, NODES, "memcached"):
        trigger_alerts(cache.stack, receiver, {}, alerts)
    wait_until_resolved(receiver, alerts)


@only_in_drills
def test_memcached_keeps_its_keys_when_its_accounts_change(cache: Cache) -> None:
    secret = cluster("secrets", "show", "memcached_parts.shop", "-C", cache.stack.folder).out.strip()
    eval_memcached(cache, "c2", "client.set('kept', 'yes', 3600)", shop=secret)
    topology = cache.stack.folder / "topology.yml"
    topology.write_text(topology.read_text().replace("true, accounts: {shop:", "true, accounts: {store:"))
    up(cache.stack, "--only", "caches")
    assert eval_memcached(cache, "c2", "client.get('kept')") == "yes"
    assert "Auth failure" in eval_memcached(cache, "c2", "client.get('kept')", shop=secret)


@only_in_drills
def test_changing_a_password_and_the_certificates_loses_no_write(cache: Cache) -> None:
    """The test also checks that a Memcached server without accounts loses no cached entries."""
    serial = "connected.getpeercert()['serialNumber']"
    before = {node: eval_memcached(cache, node, serial) for node in ("c1", "c2")}
    eval_memcached(cache, "c1", "client.set('kept', 'yes', 3600)")

    def change(_: Writers) -> None:
        for args in (
            ("secrets", "rotate", cache_account("sessions", CLUSTER_ACCOUNT)),
            ("certs", "renew", "--force"),
        ):
            done = cluster(*args, "-C", cache.stack.folder)
            assert done.code == 0, done

    cache.run_fault("password and certificates", change, aim=SWITCHOVER_SECONDS)
    assert all(int(eval_memcached(cache, node, serial), 16) != int(old, 16) for node, old in before.items())
    assert eval_memcached(cache, "c1", "client.get('kept')") == "yes"


@only_in_drills
def test_a_new_node_replaces_the_primary(cache: Cache) -> None:
    """The new node copies the data. Then the old primary leaves the cache."""
    topology, old = cache.stack.folder / "topology.yml", cache.primary()
    text = topology.read_text().replace("bak1: {}", "bak1: {}, c4: {}")
    remaining = ", ".join(node for node in (*NODES, "c4") if node != old)

    def change(_: Writers) -> None:
        for nodes in ("c1, c2, c3, c4", remaining):
            topology.write_text(text.replace("nodes: [c1, c2, c3]", f"nodes: [{nodes}]"))
            up(cache.stack)

    cache.run_fault("primary replaced", change, aim=SWITCHOVER_SECONDS)
    assert list(cache.state()["nodes"]) == remaining.split(", ")


@only_in_drills
def test_the_engine_changes_without_losing_data(tmp_path_factory: pytest.TempPathFactory) -> None:
    """The engine changes from Redis to Valkey and back while clients write.

    Valkey needs Debian 13, so the test has its own lab.
    """
    network = "10.89.156"
    text = TOPOLOGY.replace(NETWORK, network).replace("e2e-caches", "e2e-engines") + "lab: {release: trixie}\n"
    with running_lab(tmp_path_factory.mktemp("engines"), text) as stack:
        cache, topology = Cache(stack, application_login(stack), f"{network}.100"), stack.folder / "topology.yml"
        for engine in ("valkey", "redis"):

            def change(_: Writers, engine: str = engine) -> None:
                topology.write_text(text.replace("  sessions:\n", f"  sessions:\n    engine: {engine}\n"))
                up(stack)

            cache.run_fault(f"change to {engine}", change)
            assert cache.state()["engine"] == engine
            servers = [stack.on(node, "pgrep -l -- -server") for node in NODES]
            assert all(f"{engine}-server" in output for output in servers), servers
            check_backup(cache, engine)
            check_restore_and_undo(cache, engine)
