"""Faults fire alerts, which reach their receiver. When a fault ends, its alert is reported as resolved.

`make test` covers the faults whose alerts fire quickly, and causes them all at the same time. `make drill` covers
the other faults.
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

from tests.figures import report

from .conftest import Stack, running_lab
from .support import alert_cases, health_cases
from .support.alert_receiver import (
    ALERT_TIMEOUT,
    Receiver,
    alerting_lab,
    firing_alerts,
    trigger_alerts,
    wait_until_resolved,
)
from .support.command import cluster, start, wait_for
from .support.dashboards import QueryResult, count_rows, run_all_queries
from .support.data_tier import only_in_drills
from .support.lean import with_slow_vrrp, without_hardening
from .support.monitoring_costs import NODE_MEGABYTES, measure_costs, node_total
from .support.status_page import Browser, PageContent, differences

NETWORK, DASHBOARD_NETWORK = "10.89.84", "10.89.96"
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


ALL_SERVICES = f"""
name: e2e-dashboards
provider: podman
network: {{subnet: {DASHBOARD_NETWORK}.0/24}}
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
      - {{address: {DASHBOARD_NETWORK}.100, prefer: lb1}}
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
UNREACHABLE_REPOSITORY = f"""
system:
  repositories:
    nowhere: {{uri: "http://{NETWORK}.1:9", suite: stable, signed_by: nowhere.asc}}
"""


@pytest.fixture(scope="module")
def lab(receiver: Receiver, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with alerting_lab(
        receiver, tmp_path_factory.mktemp("monitoring"), with_slow_vrrp(without_hardening(TOPOLOGY))
    ) as stack:
        yield stack


@pytest.fixture(scope="module")
def browser(lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> Browser:
    return Browser(lab, tmp_path_factory.mktemp("browser"))


def wait_for_page(stack: Stack, browser: Browser) -> PageContent:
    """Wait until the status page agrees with `cluster status`, and return its content."""
    pages: list[PageContent] = []

    def agrees() -> bool:
        pages.append(browser.content())
        mismatches[:] = differences(pages[-1], stack.status())
        return not mismatches

    mismatches: list[str] = []
    try:
        elapsed = wait_for("the status page to agree with `cluster status`", agrees, ALERT_TIMEOUT, every=1)
    except AssertionError as error:
        raise AssertionError(f"{error}: {mismatches}; problems on the page: {pages[-1].problems}") from None
    print(f"the page is {pages[-1].state} and agrees after {elapsed:.1f} s")
    return pages[-1]


def test_every_alert_rule_passes_its_cases(lab: Stack, tmp_path: Path) -> None:
    alert_cases.write(tmp_path)
    health_cases.write(tmp_path, alert_cases.topology())
    for path in sorted(tmp_path.iterdir()):
        text = base64.b64encode(zlib.compress(path.read_bytes(), 9)).decode()
        unpack = f'import base64, zlib; print(zlib.decompress(base64.b64decode("{text}")).decode())'
        lab.on("mon1", f"mkdir -p /root/rules && python3 -c '{unpack}' > /root/rules/{path.name}")
    # promtool is faster with fewer garbage collections, one thread, and its files outside the tmpfs /tmp.
    promtool = "GOGC=800 GOMAXPROCS=1 TMPDIR=/var/tmp promtool"
    output = lab.on("mon1", f"cd /root/rules && {{ {promtool} test rules tests-*.yml 2>&1 || echo FAILED; }}", 300)
    assert "FAILED" not in output, output[-4000:]
    assert output.count("SUCCESS") == len(list(tmp_path.glob("tests-*.yml")))


def test_a_healthy_cluster_has_no_alerts(lab: Stack) -> None:
    wait_for(
        "the alerts to stop firing",
        lambda: not {key for key in firing_alerts(lab) if key[0] not in HOST_LOAD_ALERTS},
        ALERT_TIMEOUT,
        every=1,
    )


def test_the_page_agrees_with_status(lab: Stack, browser: Browser) -> None:
    page = wait_for_page(lab, browser)
    assert set(page.nodes) == {"lb1", "lb2", "web1", "mon1"}
    assert (page.state in ("ok", "warn")) == (not page.problems and lab.status()["healthy"])


def test_the_page_shows_the_last_runs(lab: Stack, browser: Browser) -> None:
    """The status page lists the run of `cluster up` that created the lab.

    When a new run ends, the page lists that run first, together with the user who started it.
    """
    up = latest_run(lab, "up")
    assert (up, "ok") in wait_for_page(lab, browser).runs
    assert cluster("verify", lab.folder, "--role", "ntp").code == 0
    assert wait_for_page(lab, browser).runs[0] == (latest_run(lab, "verify"), "ok")
    row = lab.status()["runs"][0]
    assert f">{row['who']}</td>" in browser.get()
    assert row["seconds"] > 0


def latest_run(stack: Stack, command: str) -> str:
    """Return the ID of a command's latest run in the history."""
    rows = cluster("history", stack.folder, "-o", "json").json["runs"]
    return next(str(row["run"]) for row in rows if row["verb"] == command)


def test_the_page_needs_a_certificate(browser: Browser) -> None:
    times = browser.time_requests(7)
    report("status page: median time of a request", times[len(times) // 2], "s", aim=1)
    with pytest.raises((ssl.SSLError, OSError)):
        browser.get(with_certificate=False)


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


def wait_for_panels(stack: Stack, seconds: float) -> None:
    """Wait until every panel has its data."""
    queries: list[QueryResult] = []

    def all_have_data() -> bool:
        queries[:] = run_all_queries(stack, "mon1")
        return all(query.is_expected for query in queries)

    try:
        wait_for("every dashboard panel to have data", all_have_data, seconds, every=2)
    except AssertionError:
        raise AssertionError([query for query in queries if not query.is_expected]) from None
    with_data = sum(query.rows != 0 for query in queries)
    print(
        f"{len(queries)} queries of dashboards, {with_data} with data, "
        f"{len(queries) - with_data} that may have none"
    )
    assert with_data > len(queries) / 3


def test_every_panel_has_data_or_a_reason_for_none(lab: Stack) -> None:
    wait_for_panels(lab, ALERT_TIMEOUT)


GENERATE_METRICS = """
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
HOST_LOAD_ALERTS = {"DiskFilling", "DiskFull", "FrontendSlow", "InodesFilling", "MemoryShort"}


def test_other_nodes_cannot_read_metrics(lab: Stack) -> None:
    """Connections from other nodes time out. The role tests cover clients without a certificate."""
    program = 'import socket; socket.create_connection(("{}", {}), 2)'
    for node, port in (("web1", 9100), ("lb1", 9101), ("mon1", 9090), ("mon1", 9093)):
        address = lab.workspace.inventory.host(node).address
        output = lab.on("lb2", f"python3 -c '{program.format(address, port)}' 2>&1 | tail -n 1")
        assert "timed out" in output, (node, port, output)


def test_faults_fire_alerts_that_resolve(lab: Stack, receiver: Receiver, browser: Browser) -> None:
    holder = lab.holder(VIP)
    other = next(node for node in ("lb1", "lb2") if node != holder)
    expected = {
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
    trigger_alerts(lab, receiver, faults, expected)
    severities = firing_alerts(lab)
    assert severities["BalancerDown", other] == "critical"
    assert severities["ClockOff", "web1"] == "warning"
    problems = lab.status()["problems"]
    assert any(problem.startswith("alert BackendEmpty: backend shop") for problem in problems), problems
    assert f"the load balancer on {other} is not running" in receiver.summaries
    assert f"frontend plain of edge gives no valid answer at {VIP}" in receiver.summaries
    page = wait_for_page(lab, browser)
    assert (page.state, page.nodes["web1"], page.holders[VIP]) == ("bad", "warn", sorted((holder, other)))
    assert f"{other}: haproxy is not running" in page.problems
    assert page.alerts >= {name for name, _ in expected}
    lab.on(holder, switch_frontend.format("enable"))
    lab.on(other, f"ip address del {VIP}/32 dev lo; systemctl start haproxy")
    lab.on("web1", "systemctl start chrony nginx")
    wait_until_resolved(receiver, expected)
    lab.settle()
    assert receiver.refused == 0
    wait_for_page(lab, browser)


def test_a_dead_node_fires_only_one_alert(lab: Stack, receiver: Receiver, browser: Browser) -> None:
    lab.lab.kill("web1")
    expected = {("NodeDown", "web1")}
    try:
        receiver.wait_for_status(expected, "firing", ALERT_TIMEOUT)
        alerts = {
            name for (name, subject), state in receiver.state.items() if (subject, state) == ("web1", "firing")
        }
        assert alerts == {"NodeDown"}
        assert wait_for_page(lab, browser).nodes["web1"] == "bad"
    finally:
        lab.lab.start("web1")
    wait_until_resolved(receiver, expected)
    lab.settle()


@only_in_drills
def test_a_missing_grafana_package_stops_nothing_else(lab: Stack) -> None:
    path = lab.folder / "topology.yml"
    before = path.read_text()
    (lab.folder / "nowhere.asc").write_text(KEY)
    path.write_text(before.rstrip("\n") + "\n  grafana: {repository: nowhere}\n" + UNREACHABLE_REPOSITORY)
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


def test_monitoring_uses_little_memory(lab: Stack) -> None:
    """Measure the memory that monitoring uses on a node, with a scrape interval of two seconds.

    test_alerts.py measures more nodes, at the default interval.
    """
    usage = measure_costs(lab, ("mon1", "web1"), 5)
    print(*usage, sep="\n")
    assert {row.unit for row in usage if row.node == "web1"} == {"prometheus-node-exporter", "cluster-metrics"}
    assert node_total(usage, "web1")[0] < 1.25 * NODE_MEGABYTES, usage  # shorter intervals need more memory


def test_a_forecast_reports_that_the_history_is_too_short(lab: Stack) -> None:
    done = cluster("forecast", "-C", lab.folder, "-o", "json")
    assert done.code == 0, done
    rows = done.json["resources"]
    resources = {(row["node"], row["resource"], row["what"]) for row in rows}
    assert {("lb1", "sessions", "shop"), ("web1", "disk", "/"), ("mon1", "memory", "")} <= resources
    assert {row["state"] for row in rows} == {"short"}
    assert all(0 <= row["used"] < row["limit"] for row in rows), rows
    assert "without forecast: less than 4 h of history is available, and 7 d are needed" in " ".join(
        cluster("forecast", "-C", lab.folder).out.split()
    )


@only_in_drills
def test_a_forecast_finds_a_disk_that_fills(lab: Stack) -> None:
    """The forecast must predict that a 100 GB disk will be full in ten days.

    In the generated metrics, the disk's usage has grown by 2.5 GB a day for two weeks, and 25 GB are still free.
    """
    lab.on("mon1", f"python3 -c '{GENERATE_METRICS}' > /root/planted.txt")
    lab.on(
        "mon1", "cd /var/lib/prometheus && promtool tsdb create-blocks-from openmetrics /root/planted.txt metrics2"
    )
    lab.on("mon1", "chown -R prometheus: /var/lib/prometheus/metrics2")

    def filling_disks() -> list[dict[str, Any]]:
        rows = cluster("forecast", "-C", lab.folder, "-o", "json").json["resources"]
        return [row for row in rows if row["what"] == "/planted" and row["state"] == "runs_out"]

    wait_for(
        "`cluster forecast` to report that /planted runs out of space",
        lambda: bool(filling_disks()),
        3 * ALERT_TIMEOUT,
        every=5,
    )  # Prometheus loads new blocks once a minute
    row = filling_disks()[0]
    full_at = time.time() + 10 * 86400
    bounds = [datetime.fromisoformat(row["runs_out"][end]).timestamp() for end in ("earliest", "latest")]
    # the margin: noisy values reach the limit a few hours before the trend line does
    assert bounds[0] - 86400 / 2 <= full_at <= bounds[1] + 86400 / 2, row
    assert cluster("forecast", "-C", lab.folder).code == 1


def test_the_history_of_metrics_is_restored(lab: Stack) -> None:
    """The backup is made while Prometheus writes. The restore is refused until Prometheus is stopped."""

    def run(*args: str, code: int = 0) -> str:
        done = cluster(*args, "-C", lab.folder, timeout=300)
        assert done.code == code, done
        return done.err

    query = f"up @ {time.time():.0f}"
    (count,) = count_rows(lab, "mon1", [query])
    assert count
    run("backup", "run", "history")
    run("backup", "verify", "history")
    assert "systemctl stop prometheus" in run("restore", "history", "--to", "cluster", "--yes", code=1)
    lab.on("mon1", "systemctl stop prometheus; find /var/lib/prometheus/metrics2 -mindepth 1 -delete")
    run("restore", "history", "--to", "cluster", "--yes")
    run("restore", "history", "--delete-previous", "--yes")
    lab.on("mon1", "systemctl start prometheus")
    wait_for(
        "the status to report no problems after Prometheus was started",
        lambda: lab.status()["problems"] == [],
        ALERT_TIMEOUT,
        every=1,
    )
    assert count_rows(lab, "mon1", [query]) == [count]


def test_a_real_browser_renders_the_page(browser: Browser, tmp_path: Path) -> None:
    """Chromium shows the status page if it presents a user's TLS certificate, and gets no page without one."""
    address = browser.addresses[0]
    with browser.as_chromium(tmp_path) as chromium:
        # On a busy machine, the first start of Chromium can reach its time limit before the page has loaded.
        wait_for(
            "the browser to show the nodes",
            lambda: PageContent(chromium.dom(address)).nodes == browser.content().nodes,
            120,
        )
        screenshot = chromium.screenshot(address, tmp_path / "page.png")
        chromium.remove_client_certificate()
        refused = chromium.dom(address)
    assert screenshot.startswith(b"\x89PNG")
    assert len(screenshot) > 20_000
    assert "data-node" not in refused


@only_in_drills
def test_slow_alerts_fire_and_resolve(lab: Stack, receiver: Receiver) -> None:
    """The faults are a virtual IP without a holder, stale metrics, a stopped exporter and a changed file."""
    expected = {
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
    receiver.wait_for_status(expected, "firing", 3 * ALERT_TIMEOUT)
    for node, unit in units.items():
        lab.on(node, f"systemctl start {unit}")
    lab.on("lb2", "cp -p /root/issue /etc/issue")
    wait_until_resolved(receiver, expected)
    lab.settle()


# The first command gives Prometheus a small tmpfs that a test can fill. The second undoes that.
# It is empty, because Prometheus would free space by merging or deleting old blocks.
MOUNT_SMALL_DISK = """systemctl stop prometheus; mkdir -p /run/small && mount -t tmpfs -o size=24m none /run/small
chown prometheus: /run/small
mount --bind /run/small /var/lib/prometheus/metrics2; systemctl start prometheus"""
UNMOUNT_SMALL_DISK = (
    """systemctl stop prometheus; umount /var/lib/prometheus/metrics2 /run/small; systemctl start prometheus"""
)


@only_in_drills
def test_prometheus_recovers_from_a_full_disk(lab: Stack, receiver: Receiver) -> None:
    """With a full disk, Prometheus must still report its own failure, although it loses the state of its alerts.

    It must recover when space is freed.
    """
    lab.on("mon1", MOUNT_SMALL_DISK)
    lab.on("mon1", "until [ -s /run/small/wal/00000000 ]; do sleep 1; done; sleep 10", 2 * ALERT_TIMEOUT)
    lab.settle(ALERT_TIMEOUT)
    expected = {("PrometheusStoresNothing", "mon1")}
    faults = {"mon1": "dd if=/dev/zero of=/run/small/fill bs=1M count=30 2>/dev/null; true"}
    trigger_alerts(lab, receiver, faults, expected, 4 * ALERT_TIMEOUT)
    assert "stores no metrics" in " ".join(lab.status()["problems"])
    lab.on("mon1", "rm /run/small/fill")
    wait_until_resolved(receiver, expected)
    lab.on("mon1", UNMOUNT_SMALL_DISK)
    lab.settle(ALERT_TIMEOUT)


@only_in_drills
def test_database_faults_fire_alerts_that_resolve(
    receiver: Receiver, tmp_path_factory: pytest.TempPathFactory
) -> None:
    folder = tmp_path_factory.mktemp("monitoring-db")
    with alerting_lab(receiver, folder, TOPOLOGY + DATABASE) as stack:
        page = wait_for_page(stack, Browser(stack, tmp_path_factory.mktemp("browser-db")))
        primary = stack.status()["databases"]["main"]["primary"]
        assert page.writes["main"] == [primary]
        replica = next(node for node in ("lb1", "web1") if node != primary)
        expected = {
            ("DatabaseNodeUnfit", replica),
            ("ReplicationStopped", replica),
            ("WritesUnacknowledged", primary),
        }
        trigger_alerts(stack, receiver, {replica: "mariadb --no-defaults --skip-ssl -e 'STOP SLAVE'"}, expected)
        stack.on(replica, "mariadb --no-defaults --skip-ssl -e 'START SLAVE'")
        wait_until_resolved(receiver, expected)
        expected = {("DatabaseServerDown", replica), ("ServiceDown", replica)}
        trigger_alerts(stack, receiver, {replica: "systemctl stop mariadb"}, expected)
        stack.on(replica, "systemctl start mariadb")
        wait_until_resolved(receiver, expected)


@only_in_drills
def test_every_panel_has_data_in_a_cluster_with_all_services(tmp_path_factory: pytest.TempPathFactory) -> None:
    with running_lab(tmp_path_factory.mktemp("dashboards"), ALL_SERVICES) as stack:
        wait_for_panels(stack, 3 * ALERT_TIMEOUT)
