"""Faults fire alerts, which reach their receiver. When a fault ends, the receiver learns that it is resolved.

`make test` causes the fast faults, all at the same time. `make drill` causes the others.
"""

import base64
import json
import os
import re
import signal
import ssl
import time
import zlib
from collections.abc import Iterator
from datetime import datetime
from pathlib import Path
from typing import Any

import pytest

from .conftest import Stack, running
from .support import alert_cases, health_cases
from .support.alert_receiver import PATIENCE, Receiver, firing, over, provoke, stand
from .support.command import cluster, start, wait_for
from .support.dashboards import Asked, ask_all, counted
from .support.data_tier import DRILL, only_in_drills
from .support.lean import lean, with_slow_vrrp
from .support.monitoring_costs import NODE_MEGABYTES, costs, of_node
from .support.status_page import Browser, Shown, differences

NETWORK, DRAWN = "10.89.84", "10.89.96"
VIP = f"{NETWORK}.100"
TOPOLOGY = f"""
name: e2e-monitoring
provider: podman
network: {{subnet: {NETWORK}.0/24}}
nodes:
  lb1: {{}}
  lb2: {{}}
  web1: {{}}
  mon1: {{}}
time: {{servers: [mon1]}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips:
      - {{address: {VIP}, prefer: lb1}}
    frontends:
      shop: {{bind: 80, backend: shop}}
      secure: {{bind: 443, backend: shop, tls: {{}}}}
      plain: {{bind: 81, redirect: secure}}
    backends: {{shop: {{nodes: [web1], port: 80}}}}
web:
  shop: {{nodes: [web1]}}
backup:
  nodes: [lb2]
  files: {{history: {{nodes: [mon1], paths: [/var/lib/prometheus/metrics2]}}}}
monitoring:
  nodes: [mon1]
  interval: 2s
  patience: 4s
  receivers:
    here: {{webhook: {{url: "http://{NETWORK}.1:PORT/hook", token: hook_token}}}}
"""
DATABASE = """
databases:
  main:
    mode: replication
    nodes: [lb1, web1]
    settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF"}
    backup: {enabled: false}
"""


EVERYTHING = f"""
name: e2e-dashboards
provider: podman
network: {{subnet: {DRAWN}.0/24}}
nodes:
  lb1: {{}}
  lb2: {{}}
  web1: {{}}
  mon1: {{}}
  db1: {{}}
  db2: {{}}
  my1: {{release: sid}}
  my2: {{release: sid}}
  my3: {{release: sid}}
time: {{servers: [mon1]}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    virtual_ips:
      - {{address: {DRAWN}.100, prefer: lb1}}
    frontends: {{secure: {{bind: 443, backend: shop, tls: {{}}}}}}
    backends: {{shop: {{nodes: [web1], port: 80}}}}
  inner:
    engine: nginx
    nodes: [db2]
    frontends: {{api: {{bind: 8080, backend: api}}}}
    backends: {{api: {{nodes: [web1], port: 80}}}}
web:
  shop: {{nodes: [web1]}}
databases:
  main: {{mode: galera, nodes: [db1, db2], arbiter: mon1, settings: {{innodb_buffer_pool_size: 64M}}}}
  orders: {{mode: replication, nodes: [lb1, web1], settings: {{innodb_buffer_pool_size: 64M}}}}
  books:
    engine: mysql
    mode: group_replication
    nodes: [my1, my2, my3]
    settings: {{innodb_buffer_pool_size: 64M}}
    backup: {{enabled: false}}
backup: {{nodes: [mon1]}}
logs: {{nodes: [mon1]}}
monitoring: {{nodes: [mon1], interval: 2s, patience: 4s}}
"""
KEY = "-----BEGIN PGP PUBLIC KEY BLOCK-----\n\nnobody gets as far as that\n-----END PGP PUBLIC KEY BLOCK-----\n"
NOWHERE = f"""
system:
  repositories:
    nowhere: {{uri: "http://{NETWORK}.1:9", suite: stable, signed_by: nowhere.asc}}
"""


@pytest.fixture(scope="module")
def lab(receiver: Receiver, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with stand(receiver, tmp_path_factory.mktemp("monitoring"), with_slow_vrrp(lean(TOPOLOGY))) as found:
        yield found


@pytest.fixture(scope="module")
def browser(lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> Browser:
    return Browser(lab, tmp_path_factory.mktemp("browser"))


def agree(stack: Stack, browser: Browser) -> Shown:
    """Wait until the status page agrees with `cluster status`, and return its content."""
    found: list[Shown] = []

    def same() -> bool:
        found.append(browser.shown())
        left[:] = differences(found[-1], stack.status())
        return not left

    left: list[str] = []
    try:
        took = wait_for("the status page to agree with `cluster status`", same, PATIENCE, every=1)
    except AssertionError as error:
        raise AssertionError(f"{error}: {left}; problems on it: {found[-1].problems}") from None
    print(f"the page is {found[-1].state} and agrees after {took:.1f} s")
    return found[-1]


def test_every_alert_rule_passes_its_cases(lab: Stack, tmp_path: Path) -> None:
    alert_cases.write(tmp_path)
    health_cases.write(tmp_path, alert_cases.topology())
    for path in sorted(tmp_path.iterdir()):
        text = base64.b64encode(zlib.compress(path.read_bytes(), 9)).decode()
        unpack = f'import base64, zlib; print(zlib.decompress(base64.b64decode("{text}")).decode())'
        lab.on("mon1", f"mkdir -p /root/rules && python3 -c '{unpack}' > /root/rules/{path.name}")
    promtool = "GOGC=800 GOMAXPROCS=1 promtool"  # fewer garbage collections, and one thread
    output = lab.on("mon1", f"cd /root/rules && {{ {promtool} test rules tests-*.yml 2>&1 || echo FAILED; }}", 300)
    assert "FAILED" not in output, output[-4000:]
    assert output.count("SUCCESS") == len(list(tmp_path.glob("tests-*.yml")))


def test_a_healthy_cluster_has_no_alerts(lab: Stack) -> None:
    wait_for(
        "the alerts to stop firing",
        lambda: not {key for key in firing(lab) if key[0] not in SHARED},
        PATIENCE,
        every=1,
    )


def test_the_page_agrees_with_status(lab: Stack, browser: Browser) -> None:
    shown = agree(lab, browser)
    assert set(shown.nodes) == {"lb1", "lb2", "web1", "mon1"}
    assert (shown.state in ("ok", "warn")) == (not shown.problems and lab.status()["healthy"])


def test_the_page_shows_the_last_runs(lab: Stack, browser: Browser) -> None:
    """The page lists `up`. A new run is first in the list, with its user, as soon as it has ended."""
    up = newest(lab, "up")
    assert (up, "ok") in agree(lab, browser).runs
    assert cluster("verify", lab.folder, "--role", "ntp").code == 0
    assert agree(lab, browser).runs[0] == (newest(lab, "verify"), "ok")
    row = lab.status()["runs"][0]
    assert f"<td>{row['who']}</td>" in browser.get()
    assert row["seconds"] > 0


def newest(stack: Stack, verb: str) -> str:
    """Return the newest run of a verb from the history."""
    rows = cluster("history", stack.folder, "-o", "json").json["runs"]
    return next(str(row["run"]) for row in rows if row["verb"] == verb)


def test_the_page_is_fast_and_needs_a_certificate(browser: Browser) -> None:
    took = browser.seconds(7)
    print(f"the page took {took[0]:.3f} to {took[-1]:.3f} s, {len(browser.get())} bytes")
    assert not DRILL or took[len(took) // 2] < 1  # other labs may be running
    with pytest.raises((ssl.SSLError, OSError)):
        browser.get(shows=False)


def test_watch_prints_one_json_document_per_line(lab: Stack) -> None:
    before = signal.signal(signal.SIGINT, signal.default_int_handler)  # background jobs ignore SIGINT
    process = start("status", lab.folder, "--watch", "--every", "0.5", "-o", "json")
    signal.signal(signal.SIGINT, before)
    assert process.stdout
    rows = [json.loads(process.stdout.readline()) for _ in range(2)]
    os.kill(process.pid, signal.SIGINT)
    _, errors = process.communicate(timeout=30)
    assert (process.returncode, errors) == (0, "")
    assert [row["changes"] for row in rows] == [None, []]


def drawn(stack: Stack, seconds: float) -> None:
    """Wait until every panel has its data."""
    asked: list[Asked] = []

    def well() -> bool:
        asked[:] = ask_all(stack, "mon1")
        return all(each.well for each in asked)

    try:
        wait_for("every dashboard panel to have data", well, seconds, every=2)
    except AssertionError:
        raise AssertionError([each for each in asked if not each.well]) from None
    full = sum(each.came != 0 for each in asked)
    print(f"{len(asked)} queries of dashboards, {full} with data, {len(asked) - full} that may have none")
    assert full > len(asked) / 3


def test_every_panel_has_data_or_a_reason_for_none(lab: Stack) -> None:
    drawn(lab, PATIENCE)


PLANT = """
import random, time
now = int(time.time())
planted = {"avail": lambda day: 25 + 2.5 * (14 - day) + random.gauss(0, 0.2), "size": lambda day: 100}
for name, value in planted.items():
    print(f"# TYPE node_filesystem_{name}_bytes gauge")
    labels = "{instance=\\"web1\\",job=\\"node\\",mountpoint=\\"/planted\\"}"
    for at in range(now - 14 * 86400, now - 3600, 300):
        day = (at - now) / 86400 + 14
        print(f"node_filesystem_{name}_bytes{labels} {value(day) * 1e9:.0f} {at}")
print("# EOF")
"""
# Alerts that depend on the load of this machine, because all nodes run on it. The tests ignore them.
SHARED = {"DiskFilling", "DiskFull", "FrontendSlow", "InodesFilling", "MemoryShort"}


def test_a_stranger_reads_no_metrics(lab: Stack) -> None:
    """Other nodes get no answer at all. The tests of the roles cover clients without a certificate."""
    ask = 'import socket; socket.create_connection(("{}", {}), 2)'
    for node, port in (("web1", 9100), ("lb1", 9101), ("mon1", 9090), ("mon1", 9093)):
        address = lab.workspace.inventory.host(node).address
        output = lab.on("lb2", f"python3 -c '{ask.format(address, port)}' 2>&1 | tail -n 1")
        assert "timed out" in output, (node, port, output)


def test_faults_fire_and_resolve(lab: Stack, receiver: Receiver, browser: Browser) -> None:
    holder = lab.holder(VIP)
    other = next(node for node in ("lb1", "lb2") if node != holder)
    wanted = {
        ("BalancerDown", other),
        ("VirtualIpHeldTwice", VIP),
        ("ClockOff", "web1"),
        ("ServiceDown", "web1"),
        ("BackendDegraded", "shop"),
        ("BackendEmpty", "shop"),
        ("FrontendFailing", VIP),
    }
    switch_frontend = "echo {} frontend plain | socat - unix-connect:/run/haproxy/admin.sock"
    faults = {
        holder: switch_frontend.format("disable"),  # the frontend refuses connections
        other: f"systemctl stop haproxy; ip address add {VIP}/32 dev lo",
        "web1": "systemctl stop chrony nginx",
    }
    provoke(lab, receiver, faults, wanted)
    seen = firing(lab)
    assert seen["BalancerDown", other] == "critical"
    assert seen["ClockOff", "web1"] == "warning"
    problems = lab.status()["problems"]
    assert any(problem.startswith("alert BackendEmpty: backend shop") for problem in problems), problems
    assert f"the load balancer on {other} is not running" in receiver.summaries
    assert f"frontend plain of edge gives no valid answer at {VIP}" in receiver.summaries
    shown = agree(lab, browser)
    assert (shown.state, shown.nodes["web1"], shown.holders[VIP]) == ("bad", "warn", sorted((holder, other)))
    assert f"{other}: haproxy does not run" in shown.problems
    assert shown.alerts >= {name for name, _ in wanted}
    lab.on(holder, switch_frontend.format("enable"))
    lab.on(other, f"ip address del {VIP}/32 dev lo; systemctl start haproxy")
    lab.on("web1", "systemctl start chrony nginx")
    over(receiver, wanted)
    lab.settle()
    assert receiver.refused == 0
    agree(lab, browser)


def test_a_dead_node_fires_only_one_alert(lab: Stack, receiver: Receiver, browser: Browser) -> None:
    lab.lab.kill("web1")
    wanted = {("NodeDown", "web1")}
    try:
        receiver.waited(wanted, "firing", PATIENCE)
        alerts = {name for (name, about), state in receiver.state.items() if (about, state) == ("web1", "firing")}
        assert alerts == {"NodeDown"}
        assert agree(lab, browser).nodes["web1"] == "bad"
    finally:
        lab.lab.start("web1")
    over(receiver, wanted)
    lab.settle()


@only_in_drills
def test_a_missing_grafana_package_stops_nothing_else(lab: Stack) -> None:
    path = lab.folder / "topology.yml"
    before = path.read_text()
    (lab.folder / "nowhere.asc").write_text(KEY)
    path.write_text(before.rstrip("\n") + "\n  grafana: {repository: nowhere}\n" + NOWHERE)
    try:
        done = cluster("up", lab.folder, "--only", "monitoring", "--only", "grafana", "-o", "json", timeout=600)
        output = " ".join(done.err.split())
        assert done.code == 1, done
        assert re.search(r"mon1: Add package repositories whose index .* failed where: stage grafana", output), (
            output
        )
        assert re.search(rf"cluster-nowhere.sources was not replaced, .* http://{NETWORK}.1:9", output), output
        assert re.search(r"next: fix it, then: cluster up \S+ --only grafana --node mon1", output), output
        assert (done.json["failed"], done.json["verify"]["failed"]) == (1, 0), done.json
        assert done.json["verify"]["passed"] > 0
        assert "GrafanaDown" in lab.on("mon1", "cat /etc/prometheus/cluster-rules.yml")
        assert lab.on("mon1", "ls -A /etc/apt/sources.list.d").strip() == ""
    finally:
        path.write_text(before)
    assert cluster("up", lab.folder, "--only", "monitoring", "-o", "json", timeout=600).code == 0


def test_monitoring_is_cheap(lab: Stack) -> None:
    """Measures at an interval of two seconds. test_alerts.py measures more nodes at the default interval."""
    found = costs(lab, ("mon1", "web1"), 5)
    print(*found, sep="\n")
    assert {each.unit for each in found if each.node == "web1"} == {"prometheus-node-exporter", "cluster-metrics"}
    assert of_node(found, "web1")[0] < 1.25 * NODE_MEGABYTES, found  # shorter intervals need more memory


def test_a_forecast_reports_too_short_a_history(lab: Stack) -> None:
    done = cluster("forecast", "-C", lab.folder, "-o", "json")
    assert done.code == 0, done
    rows = done.json["resources"]
    known = {(row["node"], row["resource"], row["what"]) for row in rows}
    assert {("lb1", "sessions", "shop"), ("web1", "disk", "/"), ("mon1", "memory", "")} <= known
    assert {row["state"] for row in rows} == {"short"}
    assert all(0 <= row["used"] < row["limit"] for row in rows), rows
    assert "without forecast: less than 4 h of history is available, and 7 d are needed" in " ".join(
        cluster("forecast", "-C", lab.folder).out.split()
    )


@only_in_drills
def test_a_forecast_finds_a_disk_that_fills(lab: Stack) -> None:
    """Two weeks of a disk that fills by 2.5 of 100 GB a day, with 25 GB left: it is full in ten days."""
    lab.on("mon1", f"python3 -c '{PLANT}' > /root/planted.txt")
    lab.on(
        "mon1", "cd /var/lib/prometheus && promtool tsdb create-blocks-from openmetrics /root/planted.txt metrics2"
    )
    lab.on("mon1", "chown -R prometheus: /var/lib/prometheus/metrics2")

    def found() -> list[dict[str, Any]]:
        rows = cluster("forecast", "-C", lab.folder, "-o", "json").json["resources"]
        return [row for row in rows if row["what"] == "/planted" and row["state"] == "runs_out"]

    wait_for(
        "`cluster forecast` to report that /planted runs out of space",
        lambda: bool(found()),
        3 * PATIENCE,
        every=5,
    )  # Prometheus loads new blocks once a minute
    row = found()[0]
    full = time.time() + 10 * 86400
    ends = [datetime.fromisoformat(row["runs_out"][end]).timestamp() for end in ("earliest", "latest")]
    assert ends[0] - 86400 / 2 <= full <= ends[1] + 86400 / 2, (
        row
    )  # noisy values reach the limit a few hours before the trend line does
    assert cluster("forecast", "-C", lab.folder).code == 1


def test_the_history_of_metrics_is_restored(lab: Stack) -> None:
    """The backup is made while Prometheus writes. The restore is refused until Prometheus is stopped."""

    def verb(*words: str, code: int = 0) -> str:
        done = cluster(*words, "-C", lab.folder, timeout=300)
        assert done.code == code, done
        return done.err

    seen = f"up @ {time.time():.0f}"
    (known,) = counted(lab, "mon1", [seen])
    assert known
    verb("backup", "run", "history")
    verb("backup", "verify", "history")
    assert "systemctl stop prometheus" in verb("restore", "history", "--to", "cluster", "--yes", code=1)
    lab.on("mon1", "systemctl stop prometheus; find /var/lib/prometheus/metrics2 -mindepth 1 -delete")
    verb("restore", "history", "--to", "cluster", "--yes")
    verb("restore", "history", "--confirm", "--yes")
    lab.on("mon1", "systemctl start prometheus")
    wait_for(
        "the status to report no problems after Prometheus was started",
        lambda: lab.status()["problems"] == [],
        PATIENCE,
        every=1,
    )
    assert counted(lab, "mon1", [seen]) == [known]


def test_a_real_browser_draws_the_page(browser: Browser, tmp_path: Path) -> None:
    """The browser uses TLS and a user's certificate. Without the certificate, it gets no page."""
    address = browser.addresses[0]
    with browser.as_chromium(tmp_path) as real:
        # On a busy machine, the first start of Chromium can reach its time limit before the page has loaded.
        wait_for(
            "the browser to show the nodes", lambda: Shown(real.dom(address)).nodes == browser.shown().nodes, 120
        )
        shot = real.drawn(address, tmp_path / "page.png")
    assert shot.startswith(b"\x89PNG")
    assert len(shot) > 20_000
    assert "data-node" not in real.dom(address)


@only_in_drills
def test_slow_alerts_fire_and_resolve(lab: Stack, receiver: Receiver) -> None:
    """A virtual IP without a holder, old metrics, a stopped exporter and a changed file."""
    wanted = {
        ("VirtualIpUnheld", VIP),
        ("MetricsStale", "web1"),
        ("TargetMissing", "mon1"),
        ("ConfigDrift", "lb2"),
    }
    units = {
        "lb1": "keepalived",
        "lb2": "keepalived",
        "web1": "cluster-metrics",
        "mon1": "prometheus-node-exporter",
    }
    lab.on("lb2", "cp -p /etc/issue /root/issue && echo by hand >> /etc/issue")
    for node, unit in units.items():
        lab.on(node, f"systemctl stop {unit}")
    receiver.waited(wanted, "firing", 3 * PATIENCE)
    for node, unit in units.items():
        lab.on(node, f"systemctl start {unit}")
    lab.on("lb2", "cp -p /root/issue /etc/issue")
    over(receiver, wanted)
    lab.settle()


# SMALL moves the data of Prometheus to a small tmpfs that a test can fill. LARGE removes the tmpfs again.
SMALL = """systemctl stop prometheus; mkdir -p /run/small && mount -t tmpfs -o size=24m none /run/small
cp -a /var/lib/prometheus/metrics2/. /run/small/ && chown prometheus: /run/small
mount --bind /run/small /var/lib/prometheus/metrics2; systemctl start prometheus"""
LARGE = """systemctl stop prometheus; umount /var/lib/prometheus/metrics2 /run/small; systemctl start prometheus"""


@only_in_drills
def test_prometheus_recovers_from_a_full_disk(lab: Stack, receiver: Receiver) -> None:
    """Prometheus loses the state of its alerts, reports its own failure, and continues when the disk has space."""
    lab.on("mon1", SMALL)
    lab.settle(PATIENCE)
    wanted = {("PrometheusStoresNothing", "mon1")}
    filled = {"mon1": "dd if=/dev/zero of=/run/small/fill bs=1M count=30 2>/dev/null; true"}
    provoke(lab, receiver, filled, wanted, 4 * PATIENCE)
    assert "stores no metrics" in " ".join(lab.status()["problems"])
    lab.on("mon1", "rm /run/small/fill")
    over(receiver, wanted)
    lab.on("mon1", LARGE)
    lab.settle(PATIENCE)


@only_in_drills
def test_faults_of_a_database_fire_and_resolve(
    receiver: Receiver, tmp_path_factory: pytest.TempPathFactory
) -> None:
    folder = tmp_path_factory.mktemp("monitoring-db")
    with stand(receiver, folder, TOPOLOGY + DATABASE) as stack:
        shown = agree(stack, Browser(stack, tmp_path_factory.mktemp("browser-db")))
        primary = stack.status()["databases"]["main"]["primary"]
        assert shown.writes["main"] == [primary]
        replica = next(node for node in ("lb1", "web1") if node != primary)
        wanted = {
            ("DatabaseNodeUnfit", replica),
            ("ReplicationStopped", replica),
            ("WritesUnacknowledged", primary),
        }
        provoke(stack, receiver, {replica: "mariadb --no-defaults --skip-ssl -e 'STOP SLAVE'"}, wanted)
        stack.on(replica, "mariadb --no-defaults --skip-ssl -e 'START SLAVE'")
        over(receiver, wanted)
        wanted = {("DatabaseServerDown", replica), ("ServiceDown", replica)}
        provoke(stack, receiver, {replica: "systemctl stop mariadb"}, wanted)
        stack.on(replica, "systemctl start mariadb")
        over(receiver, wanted)


@only_in_drills
def test_every_panel_has_data_in_a_cluster_with_all_services(tmp_path_factory: pytest.TempPathFactory) -> None:
    with running(tmp_path_factory.mktemp("dashboards"), EVERYTHING) as stack:
        drawn(stack, 3 * PATIENCE)
