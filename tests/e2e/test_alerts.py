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

from tests.figures import report

from .conftest import Stack
from .support.alert_receiver import ALERT_TIMEOUT, Receiver, alerting_lab, trigger_alerts, wait_until_resolved
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.monitoring_costs import (
    EXPORTER_UNITS,
    NODE_MEGABYTES,
    NODE_PERCENT,
    SERVER_MEGABYTES,
    measure_costs,
    node_total,
)

pytestmark = only_in_drills
NETWORK = "10.89.83"
VIP = f"{NETWORK}.100"
# Both values are percentages of the total memory. The threshold of the memory alert is the usage before the lab
# starts, plus HEADROOM. To fire the alert, a test raises the usage to that threshold plus EXCESS.
HEADROOM, EXCESS = 12, 3
COST_SECONDS = 90.0
LONG_TIMEOUT = 3 * ALERT_TIMEOUT  # alerts that are not urgent fire later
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
MOUNT_DISK = """mkdir -p /run/{0} /srv/{0} && mount -t tmpfs -o {1} none /run/{0} && cd /run/{0}
mkdir lower upper work && mount -t overlay -o lowerdir=lower,upperdir=upper,workdir=work overlay /srv/{0}
{2}"""
UNMOUNT_DISK = "umount /srv/{0} /run/{0}"
CREATE_FILES = "for n in $(seq 1000); do touch /srv/many/$n || break; done 2>/dev/null; true"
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
os.makedirs(folder, exist_ok=True)
with open(f"{folder}/cert.pem", "wb") as file:
    file.write(made.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM))
"""
# Tests restart these units after a mount, because a unit in a lab does not see mounts made after its start.
METRICS_UNITS = "cluster-metrics prometheus-node-exporter"
# Only certificates in use have metrics. So the unit that writes the metrics sees an old certificate in place of
# one that is in use. The exporters keep the valid one, because Prometheus must still trust them.
DROP_IN = "/run/systemd/system/cluster-metrics.service.d/old-certificate.conf"
REREAD = f"systemctl daemon-reload; systemctl restart {METRICS_UNITS}; touch /etc/cluster/certificates"
RESTORE_CERTIFICATE = f"rm {DROP_IN}; {REREAD}"
NGINX_CONF = "/etc/nginx/nginx.conf"
# The rate must be higher than that of the probes, because AnswersSlow fires only if there are real clients.
ZONE = "limit_req_zone $server_port zone=slow:1m rate=5r/s;"
LOCATIONS = (
    "location = /broken { return 500; }",
    "location = /slow { limit_req zone=slow burst=100; try_files /index.html =404; }",
)
BREAK_NGINX = f"""cp -p {NGINX_CONF} /root/nginx.conf
sed -i -e 's|^http {{|&\\n{ZONE}|' -e 's|^    server {{.*|&\\n{" ".join(LOCATIONS)}|' {NGINX_CONF}
nginx -t -q && systemctl reload nginx"""
REPAIR_NGINX = f"cp -p /root/nginx.conf {NGINX_CONF} && systemctl reload nginx"


def age_certificate(days_old: int, days_left: int) -> str:
    """Return a script that makes a node report a certificate that expires soon."""
    return f"""python3 -c '{CERTIFICATE}' /run/old {days_old} {days_left}
mkdir -p $(dirname {DROP_IN})
cat >{DROP_IN} <<END
[Service]
BindReadOnlyPaths=/run/old/cert.pem:/etc/cluster/certificates/monitoring/cert.pem
END
{REREAD}"""


def memory_usage() -> tuple[int, float]:
    """Return the memory of this machine in bytes and its usage in percent. Lab nodes report the same values."""
    rows = (line.split() for line in Path("/proc/meminfo").read_text(encoding="ascii").splitlines())
    meminfo = {row[0]: 1024 * int(row[1]) for row in rows}
    return meminfo["MemTotal:"], 100 * (1 - meminfo["MemAvailable:"] / meminfo["MemTotal:"])


@contextmanager
def memory_allocated(percent: float) -> Iterator[None]:
    """Raise the machine's memory usage to at least `percent` until the end of the block."""
    total, used = memory_usage()
    size = int(total * max(0.5, percent - used) / 100)
    with mmap.mmap(-1, size) as buffer:
        for offset in range(0, size, mmap.PAGESIZE):
            buffer[offset] = 1
        yield


@contextmanager
def repeated_requests(path: str, clients: int) -> Iterator[None]:
    """Request a page repeatedly until the end of the block."""
    stopped = threading.Event()

    def send_requests() -> None:
        while not stopped.wait(0.1):
            with suppress(OSError, http.client.HTTPException):
                connection = http.client.HTTPConnection(VIP, 80, timeout=60)
                connection.request("GET", path)
                connection.getresponse().read()
                connection.close()

    threads = [threading.Thread(target=send_requests, daemon=True) for _ in range(clients)]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        stopped.set()


@pytest.fixture(scope="module")
def limit() -> int:
    """Return the memory alert's threshold. It is high enough that the lab alone does not reach it."""
    return int(memory_usage()[1]) + HEADROOM


@pytest.fixture(scope="module")
def lab(receiver: Receiver, limit: int, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with alerting_lab(
        receiver, tmp_path_factory.mktemp("alerts"), TOPOLOGY.replace("MEMORY", str(limit))
    ) as stack:
        wait_for(
            "the first full backup and its binary logs",
            lambda: has_first_backup(stack),
            2 * ALERT_TIMEOUT,
            every=1,
        )
        yield stack


def has_first_backup(stack: Stack) -> bool:
    """Return whether the backup node has a full backup and the binary logs after it."""
    return set(stack.status()["backups"]["main"]["mon1"]) >= {"copies", "binlogs"}


def run_sql(stack: Stack, node: str, sql: str) -> str:
    """Run an SQL statement on a node's database server."""
    return stack.on(node, f'mariadb --no-defaults --skip-ssl -BN -e "{sql}"')


def test_monitoring_of_eleven_nodes_is_cheap(lab: Stack) -> None:
    """At the default scrape interval, the memory and processor time of monitoring stay within their limits."""
    path = lab.folder / "topology.yml"
    text = path.read_text(encoding="utf-8")
    path.write_text(text.replace("  interval: 2s\n  patience: 4s\n", ""), encoding="utf-8")
    try:
        up(lab, "monitoring")
        nodes = list(lab.workspace.topology.nodes)
        measured = measure_costs(lab, nodes, COST_SECONDS)
    finally:
        path.write_text(text, encoding="utf-8")
        up(lab, "monitoring")
    print(
        *(f"{cost.node:5} {cost.unit:30} {cost.megabytes:6.1f} MB {cost.percent:5.2f} %" for cost in measured),
        sep="\n",
    )
    totals = {node: node_total(measured, node) for node in nodes}
    exporters = {node: node_total(measured, node, EXPORTER_UNITS) for node in nodes}
    print(
        *(f"{node}: {megabytes:.0f} MB, {used:.2f} % of a core" for node, (megabytes, used) in totals.items()),
        sep="\n",
    )
    assert totals["mon1"][0] < SERVER_MEGABYTES
    assert all(megabytes < NODE_MEGABYTES for megabytes, _ in exporters.values()), exporters
    report("monitoring node: memory", totals["mon1"][0], "MB", aim=SERVER_MEGABYTES)
    report("monitoring node: processor", totals["mon1"][1], "% of a core")
    report("exporters of a node: memory", max(size for size, _ in exporters.values()), "MB", aim=NODE_MEGABYTES)
    report("exporters of a node", max(used for _, used in exporters.values()), "% of a core", aim=NODE_PERCENT)


def up(stack: Stack, stage: str) -> None:
    """Run one stage of `cluster up`, which must succeed."""
    result = cluster("up", stack.folder, "--only", stage, timeout=600)
    assert result.code == 0, result


def test_resource_shortages_fire_alerts(lab: Stack, receiver: Receiver, limit: int) -> None:
    """Disks, inodes and memory run short, and certificates are about to expire."""
    alerts = {
        ("DiskFilling", "web1"),
        ("DiskFull", "lb1"),
        ("InodesFilling", "web1"),
        ("MemoryShort", "web1"),
        ("CertificateExpiring", "web1"),
        ("CertificateAlmostExpired", "lb1"),
    }
    fill = "head -c {1}m /dev/zero > /srv/{0}/file"
    faults = {
        "web1": "\n".join(
            (
                MOUNT_DISK.format("filling", "size=50m", fill.format("filling", 44)),
                MOUNT_DISK.format("many", "size=50m,nr_inodes=200", CREATE_FILES),
                age_certificate(80, 20),
            )
        ),
        "lb1": MOUNT_DISK.format("full", "size=50m", fill.format("full", 49)) + "\n" + age_certificate(99, 1),
    }
    with memory_allocated(limit + EXCESS):
        trigger_alerts(lab, receiver, faults, alerts, LONG_TIMEOUT)
    lab.on("web1", "; ".join((UNMOUNT_DISK.format("filling"), UNMOUNT_DISK.format("many"), RESTORE_CERTIFICATE)))
    lab.on("lb1", "; ".join((UNMOUNT_DISK.format("full"), RESTORE_CERTIFICATE)))
    wait_until_resolved(receiver, alerts)


def test_errors_and_slow_responses_fire_alerts(lab: Stack, receiver: Receiver) -> None:
    alerts = {("ErrorsServed", "shop")}
    lab.on("web1", BREAK_NGINX)
    with repeated_requests("/broken", 2):
        trigger_alerts(lab, receiver, {}, alerts)
    wait_until_resolved(receiver, alerts)
    alerts = {("AnswersSlow", "shop")}
    with repeated_requests("/slow", 20):
        trigger_alerts(lab, receiver, {}, alerts, LONG_TIMEOUT)
    lab.on("web1", REPAIR_NGINX)
    with repeated_requests("/", 4):  # fast responses lower the mean latency, which the alert uses
        wait_until_resolved(receiver, alerts)


def test_replication_lag_fires_an_alert(lab: Stack, receiver: Receiver) -> None:
    primary = lab.status()["databases"]["orders"]["primary"]
    replica = next(node for node in ("rep2", "rep3") if node != primary)
    alerts = {("ReplicationLagging", replica)}
    lock_tables = (
        f"mariadb --no-defaults --skip-ssl -e 'FLUSH TABLES WITH READ LOCK; SELECT SLEEP({LONG_TIMEOUT})'"
    )
    lab.on(replica, f'systemd-run --unit=held sh -c "{lock_tables}"')
    run_sql(lab, primary, "CREATE SCHEMA late")
    trigger_alerts(lab, receiver, {}, alerts)
    lab.on(replica, "systemctl stop held")
    wait_until_resolved(receiver, alerts)
    lab.settle()


def test_databases_with_no_or_two_writers_fire_alerts(lab: Stack, receiver: Receiver) -> None:
    """An alert fires when the primary is stopped, and another alert fires when there are two primaries.

    To get two primaries, the test promotes a replica by hand, and makes another replica follow it.
    """
    primary = lab.status()["databases"]["orders"]["primary"]
    alerts = {("DatabaseNoWriter", "orders"), ("DatabaseServerDown", primary)}
    trigger_alerts(lab, receiver, {primary: "systemctl stop mariadb"}, alerts)
    lab.on(primary, "systemctl start mariadb")
    up(lab, "database")  # a restarted primary stays read-only until `up` runs
    wait_until_resolved(receiver, alerts)
    lab.settle(LONG_TIMEOUT)
    second, follower, _ = (node for node in ("rep1", "rep2", "rep3", "rep4") if node != primary)
    address = lab.workspace.inventory.host(second).vars["doorbell_address"]
    run_sql(
        lab,
        second,
        "STOP SLAVE; RESET SLAVE ALL; SET GLOBAL rpl_semi_sync_master_enabled = 1, "
        "GLOBAL rpl_semi_sync_master_wait_no_slave = 1, GLOBAL read_only = 0",
    )
    run_sql(lab, follower, f"STOP SLAVE; CHANGE MASTER TO MASTER_HOST = '{address}'; START SLAVE")
    alerts = {("DatabaseTwoWriters", "orders")}
    trigger_alerts(lab, receiver, {}, alerts)
    for node in (second, follower):
        result = cluster("rejoin", node, "-C", lab.folder, "--yes", timeout=LONG_TIMEOUT)
        assert result.code == 0, result
    wait_until_resolved(receiver, alerts)
    lab.settle(LONG_TIMEOUT)


def test_lost_members_and_a_lost_majority_fire_alerts(lab: Stack, receiver: Receiver) -> None:
    lab.lab.kill("db3")
    small_group = {("GroupSmall", "db1")}
    trigger_alerts(lab, receiver, {}, small_group)
    lab.lab.kill("db2")
    alerts = {("QuorumLost", "db1"), ("DatabaseNoWriter", "main")}
    trigger_alerts(lab, receiver, {}, alerts)
    for node in ("db2", "db3"):
        lab.lab.start(node)
    lab.settle(LONG_TIMEOUT)
    wait_until_resolved(receiver, alerts | small_group)


def test_failed_and_overdue_backups_fire_alerts(lab: Stack, receiver: Receiver) -> None:
    alerts = {("BackupFailed", "mon1"), ("BackupOld", "mon1")}
    lab.on("mon1", "cd /srv/cluster-backup && mv config away && mv data data.away")
    trigger_alerts(lab, receiver, {}, alerts, LONG_TIMEOUT)
    lab.on("mon1", "cd /srv/cluster-backup && mv away config && mv data.away data")
    wait_until_resolved(receiver, alerts)
    lab.settle(LONG_TIMEOUT)


def test_faults_of_the_monitoring_fire_alerts(lab: Stack, receiver: Receiver) -> None:
    """The faults are an invalid Prometheus configuration, an unreachable Alertmanager, and a failing receiver."""
    alerts = {("PrometheusConfigRefused", "mon1")}
    path = "/etc/prometheus/prometheus.yml"
    lab.on("mon1", f"cp -p {path} /root/good.yml; echo nonsense > {path}; systemctl reload prometheus; true")
    trigger_alerts(lab, receiver, {}, alerts)
    lab.on("mon1", f"cp -p /root/good.yml {path}; systemctl reload prometheus")
    wait_until_resolved(receiver, alerts)
    receiver.failing = True
    lab.on("web1", "systemctl stop nginx")
    wait_for("NotificationsFailing to fire", lambda: is_firing(lab, "NotificationsFailing"), LONG_TIMEOUT, every=1)
    receiver.failing = False
    lab.on("web1", "systemctl start nginx")
    wait_until_resolved(receiver, {("NotificationsFailing", "mon1")})
    lab.settle()


def test_alerts_continue_after_a_monitoring_node_fails(lab: Stack, receiver: Receiver) -> None:
    """With two monitoring nodes, each notification arrives once. If one node fails, alerts still arrive."""
    alerts = {("CertificateExpiring", "web1")}
    receiver.summaries.clear()
    trigger_alerts(lab, receiver, {"web1": age_certificate(80, 20)}, alerts, LONG_TIMEOUT)
    lab.on("web1", RESTORE_CERTIFICATE)
    wait_until_resolved(receiver, alerts)
    notifications = [summary for summary in receiver.summaries if "web1" in summary]
    assert len(notifications) == 2, notifications  # one when it fires, one when it is resolved
    lab.lab.kill("mon1")
    alerts = {("NodeDown", "mon1"), ("AlertmanagersApart", "lb2")}
    trigger_alerts(lab, receiver, {}, alerts)
    assert any(
        row["name"] == "NodeDown" for row in cluster("alerts", "-C", lab.folder, "-o", "json").json["alerts"]
    )
    later_alerts = {("NodeDown", "rep4")}
    lab.lab.kill("rep4")
    trigger_alerts(lab, receiver, {}, later_alerts)
    for node in ("mon1", "rep4"):
        lab.lab.start(node)
    wait_until_resolved(receiver, alerts | later_alerts)
    lab.settle(LONG_TIMEOUT)


def is_firing(stack: Stack, name: str) -> bool:
    """Return whether `cluster alerts` reports an alert as firing."""
    rows = cluster("alerts", "-C", stack.folder, "-o", "json").json["alerts"]
    return any(row["name"] == name and row["state"] == "firing" for row in rows)
