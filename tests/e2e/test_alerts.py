"""Real faults fire alerts about disks, memory, certificates, databases, backups and the monitoring itself.

test_monitoring.py has further faults. `make drill` runs this module.
"""

import http.client
import mmap
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest

from .conftest import Stack
from .support.alert_receiver import PATIENCE, Receiver, over, provoke, stand
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.monitoring_costs import (
    NODE_MEGABYTES,
    NODE_PERCENT,
    WATCHED,
    WATCHER_MEGABYTES,
    costs,
    of_node,
)

pytestmark = only_in_drills
NETWORK = "10.89.83"
VIP = f"{NETWORK}.100"
# In percent of memory: the alert's threshold is SPARE above the use before the lab starts. A test exceeds the
# threshold by MORE.
SPARE, MORE = 12, 3
COST_SECONDS = 90.0
LONG = 3 * PATIENCE  # alerts that are not urgent fire later
TOPOLOGY = f"""
name: e2e-alerts
provider: podman
network: {{subnet: {NETWORK}.0/24}}
nodes:
  {{lb1: {{}}, lb2: {{}}, web1: {{}}, mon1: {{}}, db1: {{}}, db2: {{}}, db3: {{}},
   rep1: {{}}, rep2: {{}}, rep3: {{}}, rep4: {{}}}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips: [{{address: {VIP}}}]
    frontends: {{shop: {{bind: 80, backend: shop}}}}
    backends: {{shop: {{nodes: [web1], port: 80}}}}
web:
  shop: {{nodes: [web1]}}
databases:
  main:
    nodes: [db1, db2, db3]
    settings: {{innodb_buffer_pool_size: 64M, performance_schema: "OFF"}}
  orders:
    mode: replication
    nodes: [rep1, rep2, rep3, rep4]
    max_lag: 2s
    settings: {{innodb_buffer_pool_size: 64M, performance_schema: "OFF"}}
    backup: {{enabled: false}}
backup:
  nodes: [mon1]
  schedule: {{binlogs: 10s, jitter: 0s}}
  overdue: {{binlogs: 1m}}
monitoring:
  nodes: [mon1, lb2]
  interval: 2s
  patience: 4s
  thresholds: {{memory_percent: MEMORY, latency: 500ms}}
  receivers:
    here: {{webhook: {{url: "http://{NETWORK}.1:PORT/hook", token: hook_token}}}}
"""
# Mounts a separate file system. node_exporter ignores tmpfs, so this mounts an overlay on top of a tmpfs.
DISK = """mkdir -p /run/{0} /srv/{0} && mount -t tmpfs -o {1} none /run/{0} && cd /run/{0}
mkdir lower upper work && mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work overlay /srv/{0}
{2}"""
NO_DISK = "umount /srv/{0} /run/{0}"
FILES = "for n in $(seq 1000); do touch /srv/many/$n || break; done 2>/dev/null; true"
CERTIFICATE = """
import datetime, os, sys
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
folder, since, left = sys.argv[1], *map(int, sys.argv[2:])
now, day, key = datetime.datetime.utcnow(), datetime.timedelta(days=1), ec.generate_private_key(ec.SECP256R1())
name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "old")])
times = (now - since * day, now + left * day)
made = x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number(), *times)
os.makedirs(folder)
with open(f"{folder}/cert.pem", "wb") as file:
    file.write(made.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM))
"""
METRICS_UNITS = (
    "cluster-metrics prometheus-node-exporter"  # in a lab, a unit sees only the mounts that existed at its start
)
SITES = "/etc/nginx/nginx.conf"
ZONE = "limit_req_zone $server_name zone=slow:1m rate=1r/s;"
PLACES = (
    "location = /broken { return 500; }",
    "location = /slow { limit_req zone=slow burst=100; try_files /index.html =404; }",
)
BROKEN = f"""cp -p {SITES} /root/nginx.conf
sed -i -e 's|^http {{|&\\n{ZONE}|' -e 's|^    server {{.*|&\\n{" ".join(PLACES)}|' {SITES}
nginx -t -q && systemctl reload nginx"""
MENDED = f"cp -p /root/nginx.conf {SITES} && systemctl reload nginx"


def memory() -> tuple[int, float]:
    """Return the memory of this machine in bytes and its use in percent. Lab nodes report the same values."""
    rows = (line.split() for line in Path("/proc/meminfo").read_text(encoding="ascii").splitlines())
    found = {row[0]: 1024 * int(row[1]) for row in rows}
    return found["MemTotal:"], 100 * (1 - found["MemAvailable:"] / found["MemTotal:"])


@contextmanager
def memory_taken(percent: float) -> Iterator[None]:
    """Raise the machine's memory use to at least `percent` until the end of the block."""
    total, used = memory()
    size = int(total * max(0.5, percent - used) / 100)
    with mmap.mmap(-1, size) as taken:
        for place in range(0, size, mmap.PAGESIZE):
            taken[place] = 1
        yield


@contextmanager
def asked_for(path: str, clients: int) -> Iterator[None]:
    """Request a page repeatedly until the end of the block."""
    done = threading.Event()

    def ask() -> None:
        while not done.wait(0.1):
            with suppress(OSError, http.client.HTTPException):
                connection = http.client.HTTPConnection(VIP, 80, timeout=60)
                connection.request("GET", path)
                connection.getresponse().read()
                connection.close()

    threads = [threading.Thread(target=ask, daemon=True) for _ in range(clients)]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        done.set()


@pytest.fixture(scope="module")
def limit() -> int:
    """Return a threshold for the memory alert that this machine does not reach with the lab running."""
    return int(memory()[1]) + SPARE


@pytest.fixture(scope="module")
def lab(receiver: Receiver, limit: int, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with stand(receiver, tmp_path_factory.mktemp("alerts"), TOPOLOGY.replace("MEMORY", str(limit))) as found:
        wait_for("the first full backup and its binary logs", lambda: copied(found), 2 * PATIENCE, every=1)
        yield found


def copied(stack: Stack) -> bool:
    """Return whether the backup node has a full backup and the binary logs after it."""
    return set(stack.status()["backups"]["main"]["mon1"]) >= {"copies", "binlogs"}


def say(stack: Stack, node: str, sql: str) -> str:
    """Run a statement on a node's server."""
    return stack.on(node, f'mariadb --no-defaults --skip-ssl -BN -e "{sql}"')


def test_monitoring_of_eleven_nodes_is_cheap(lab: Stack) -> None:
    """Measures memory and processor time at the default interval."""
    place = lab.folder / "topology.yml"
    text = place.read_text(encoding="utf-8")
    place.write_text(text.replace("  interval: 2s\n  patience: 4s\n", ""), encoding="utf-8")
    try:
        up(lab, "monitoring")
        nodes = list(lab.workspace.topology.nodes)
        found = costs(lab, nodes, COST_SECONDS)
    finally:
        place.write_text(text, encoding="utf-8")
        up(lab, "monitoring")
    print(
        *(f"{each.node:5} {each.unit:30} {each.megabytes:6.1f} MB {each.percent:5.2f} %" for each in found),
        sep="\n",
    )
    whole = {node: of_node(found, node) for node in nodes}
    parts = {node: of_node(found, node, WATCHED) for node in nodes}
    print(
        *(f"{node}: {megabytes:.0f} MB, {used:.2f} % of a core" for node, (megabytes, used) in whole.items()),
        sep="\n",
    )
    assert whole["mon1"][0] < WATCHER_MEGABYTES
    assert all(megabytes < NODE_MEGABYTES for megabytes, _ in parts.values()), parts
    assert all(used < NODE_PERCENT for _, used in parts.values()), parts


def up(stack: Stack, stage: str) -> None:
    """Apply the current topology to a part of the cluster."""
    done = cluster("up", stack.folder, "--only", stage, timeout=600)
    assert done.code == 0, done


def test_resource_shortages_fire_alerts(lab: Stack, receiver: Receiver, limit: int) -> None:
    """Disks, inodes and memory run short, and certificates are about to expire."""
    wanted = {
        ("DiskFilling", "web1"),
        ("DiskFull", "lb1"),
        ("InodesFilling", "web1"),
        ("MemoryShort", "web1"),
        ("CertificateExpiring", "web1"),
        ("CertificateAlmostExpired", "lb1"),
    }
    fill = "head -c {1}m /dev/zero > /srv/{0}/file"
    made = "python3 -c '{}' /etc/cluster/certificates/old {} {}; systemctl restart " + METRICS_UNITS
    faults = {
        "web1": "\n".join(
            (
                DISK.format("filling", "size=50m", fill.format("filling", 44)),
                DISK.format("many", "size=50m,nr_inodes=200", FILES),
                made.format(CERTIFICATE, 80, 20),
            )
        ),
        "lb1": DISK.format("full", "size=50m", fill.format("full", 49)) + "\n" + made.format(CERTIFICATE, 99, 1),
    }
    with memory_taken(limit + MORE):
        provoke(lab, receiver, faults, wanted, LONG)
    gone = f"rm -r /etc/cluster/certificates/old; systemctl restart {METRICS_UNITS}"
    lab.on("web1", "; ".join((NO_DISK.format("filling"), NO_DISK.format("many"), gone)))
    lab.on("lb1", "; ".join((NO_DISK.format("full"), gone)))
    over(receiver, wanted)


def test_errors_and_slow_responses_fire_alerts(lab: Stack, receiver: Receiver) -> None:
    wanted = {("ErrorsServed", "shop")}
    lab.on("web1", BROKEN)
    with asked_for("/broken", 2):
        provoke(lab, receiver, {}, wanted)
    over(receiver, wanted)
    wanted = {("AnswersSlow", "shop")}
    with asked_for("/slow", 20):
        provoke(lab, receiver, {}, wanted, LONG)
    lab.on("web1", MENDED)
    with asked_for("/", 4):  # the alert uses the mean of the last responses
        over(receiver, wanted)


def test_replication_lag_fires_an_alert(lab: Stack, receiver: Receiver) -> None:
    primary = lab.status()["databases"]["orders"]["primary"]
    late = next(node for node in ("rep2", "rep3") if node != primary)
    wanted = {("ReplicationLagging", late)}
    lock_tables = f"mariadb --no-defaults --skip-ssl -e 'FLUSH TABLES WITH READ LOCK; SELECT SLEEP({LONG})'"
    lab.on(late, f'systemd-run --unit=held sh -c "{lock_tables}"')
    say(lab, primary, "CREATE SCHEMA late")
    provoke(lab, receiver, {}, wanted)
    lab.on(late, "systemctl stop held")
    over(receiver, wanted)
    lab.settle()


def test_databases_with_no_or_two_writers_fire_alerts(lab: Stack, receiver: Receiver) -> None:
    """The primary fails. Then the test turns a replica into a second primary that has its own replica."""
    primary = lab.status()["databases"]["orders"]["primary"]
    wanted = {("DatabaseNoWriter", "orders"), ("DatabaseServerDown", primary)}
    provoke(lab, receiver, {primary: "systemctl stop mariadb"}, wanted)
    lab.on(primary, "systemctl start mariadb")
    up(lab, "database")  # a restarted primary stays read-only until `up` runs
    over(receiver, wanted)
    lab.settle(LONG)
    second, follower, _ = (node for node in ("rep1", "rep2", "rep3", "rep4") if node != primary)
    address = lab.workspace.inventory.host(second).vars["doorbell_address"]
    say(
        lab,
        second,
        "STOP SLAVE; RESET SLAVE ALL; SET GLOBAL rpl_semi_sync_master_enabled = 1, "
        "GLOBAL rpl_semi_sync_master_wait_no_slave = 1, GLOBAL read_only = 0",
    )
    say(lab, follower, f"STOP SLAVE; CHANGE MASTER TO MASTER_HOST = '{address}'; START SLAVE")
    wanted = {("DatabaseTwoWriters", "orders")}
    provoke(lab, receiver, {}, wanted)
    for node in (second, follower):
        done = cluster("rejoin", node, "-C", lab.folder, "--yes", timeout=LONG)
        assert done.code == 0, done
    over(receiver, wanted)
    lab.settle(LONG)


def test_lost_members_and_a_lost_majority_fire_alerts(lab: Stack, receiver: Receiver) -> None:
    lab.lab.kill("db3")
    small = {("GroupSmall", "db1")}
    provoke(lab, receiver, {}, small)
    lab.lab.kill("db2")
    wanted = {("QuorumLost", "db1"), ("DatabaseNoWriter", "main")}
    provoke(lab, receiver, {}, wanted)
    for node in ("db2", "db3"):
        lab.lab.start(node)
    lab.settle(LONG)
    over(receiver, wanted | small)


def test_failed_and_overdue_backups_fire_alerts(lab: Stack, receiver: Receiver) -> None:
    wanted = {("BackupFailed", "mon1"), ("BackupOld", "mon1")}
    lab.on("mon1", "cd /srv/cluster-backup && mv config away && mv data data.away")
    provoke(lab, receiver, {}, wanted, LONG)
    lab.on("mon1", "cd /srv/cluster-backup && mv away config && mv data.away data")
    over(receiver, wanted)
    lab.settle(LONG)


def test_faults_of_the_monitoring_fire_alerts(lab: Stack, receiver: Receiver) -> None:
    """An invalid configuration of Prometheus, an unreachable Alertmanager, and a failing receiver."""
    wanted = {("PrometheusConfigRefused", "mon1")}
    place = "/etc/prometheus/prometheus.yml"
    lab.on("mon1", f"cp -p {place} /root/good.yml; echo nonsense > {place}; systemctl reload prometheus; true")
    provoke(lab, receiver, {}, wanted)
    lab.on("mon1", f"cp -p /root/good.yml {place}; systemctl reload prometheus")
    over(receiver, wanted)
    receiver.failing = True
    lab.on("web1", "systemctl stop nginx")
    wait_for("NotificationsFailing to fire", lambda: fires(lab, "NotificationsFailing"), LONG, every=1)
    receiver.failing = False
    lab.on("web1", "systemctl start nginx")
    over(receiver, {("NotificationsFailing", "mon1")})
    lab.settle()


def test_alerts_continue_after_a_monitoring_node_fails(lab: Stack, receiver: Receiver) -> None:
    """With two monitoring nodes, each notification arrives once. If one node fails, the other sends them all."""
    wanted = {("CertificateExpiring", "web1")}
    made = f"python3 -c '{CERTIFICATE}' /etc/cluster/certificates/old 80 20; systemctl restart cluster-metrics"
    receiver.summaries.clear()
    provoke(lab, receiver, {"web1": made}, wanted, LONG)
    lab.on("web1", "rm -r /etc/cluster/certificates/old; systemctl restart cluster-metrics")
    over(receiver, wanted)
    notifications = [each for each in receiver.summaries if "web1" in each]
    assert len(notifications) == 2, notifications  # one for its beginning, one for its end
    lab.lab.kill("mon1")
    wanted = {("NodeDown", "mon1"), ("AlertmanagersApart", "lb2")}
    provoke(lab, receiver, {}, wanted)
    assert any(
        row["name"] == "NodeDown" for row in cluster("alerts", "-C", lab.folder, "-o", "json").json["alerts"]
    )
    more = {("NodeDown", "rep4")}
    lab.lab.kill("rep4")
    provoke(lab, receiver, {}, more)
    for node in ("mon1", "rep4"):
        lab.lab.start(node)
    over(receiver, wanted | more)
    lab.settle(LONG)


def fires(stack: Stack, name: str) -> bool:
    """Return whether an alert fires, from `cluster alerts`."""
    rows = cluster("alerts", "-C", stack.folder, "-o", "json").json["alerts"]
    return any(row["name"] == name and row["state"] == "firing" for row in rows)
