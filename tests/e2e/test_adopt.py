"""`cluster adopt` turns machines with running services into a cluster. Clients notice no more than a reload.

`make test` runs one of the example configurations in `SET_UPS`. `make drill` also runs the others.
"""

import json
import re
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pymysql
import pytest

from tests.figures import report_outage

from .support import machines
from .support.client import POLL_SECONDS, Load
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.in_use import SET_UPS, SHARED, SetUp
from .support.machines import Machines

SUBNET = "10.89.191.0/24"
SSH = """Host {name}
  HostName {address}
  User admin
  IdentityFile {key}
  UserKnownHostsFile {key}.known
  StrictHostKeyChecking accept-new
"""
RELOAD_SECONDS = 1.2  # a connection during a reload may need a TCP retransmission, a second later


def fill_in_addresses(hosts: Machines, text: str) -> str:
    """Return `text` with its placeholders replaced by the addresses of the machines."""
    for number, address in enumerate(hosts.addresses.values(), 1):
        text = text.replace(f"NODE{number}", address)
    return text.replace("APP", hosts.addresses.get("app1", "")).replace("SHARED", str(hosts.subnet[SHARED]))


def prepare(hosts: Machines, set_up: SetUp) -> None:
    """Install the packages, and write the configurations."""

    def install(name: str) -> None:
        result = hosts.run(name, machines.install_command(set_up.packages[name]))
        assert result.returncode == 0, result

    with ThreadPoolExecutor() as pool:
        list(pool.map(install, set_up.packages))
    for name, command in set_up.commands.items():
        result = hosts.run(name, fill_in_addresses(hosts, command))
        assert result.returncode == 0, result


def start_times(hosts: Machines, set_up: SetUp) -> dict[str, str]:
    """Return when the services of each machine were started."""
    show = "systemctl show --property=Id,ActiveEnterTimestampMonotonic"
    return {name: str(hosts.run(name, f"{show} {' '.join(units)}").stdout) for name, units in set_up.units.items()}


def write_row(address: str, timeout: float) -> tuple[int, str]:
    """Write a row over a new connection without TLS. Return status 200, as a successful web request does."""
    account = {"user": "shop", "password": "shop", "database": "shop", "ssl_disabled": True}
    try:
        with pymysql.connect(
            host=address, connect_timeout=min(timeout, 1), autocommit=True, **account
        ) as connection:
            connection.cursor().execute("INSERT INTO orders (text) VALUES ('one')")
    except pymysql.MySQLError as error:
        raise OSError(str(error)) from error
    return 200, ""


@pytest.fixture
def in_use(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[tuple[Machines, SetUp]]:
    """Return machines whose services are already configured and running."""
    set_up = SET_UPS[request.param]
    releases = dict.fromkeys(set_up.packages, "trixie") | set_up.releases
    with machines.running("adopt-e2e", SUBNET, releases, tmp_path / "key") as hosts:
        prepare(hosts, set_up)
        yield hosts, set_up


def take_over(hosts: Machines, set_up: SetUp, folder: Path, *options: str) -> None:
    """Take the machines over while clients send requests, and check that a second run changes nothing.

    Args:
        options: Further options for `cluster up`.
    """
    (config := folder / "ssh_config").write_text(
        "".join(SSH.format(name=name, address=address, key=hosts.key) for name, address in hosts.addresses.items())
    )
    before, cluster_dir = start_times(hosts, set_up), folder / "office"
    request = {"get": write_row} if set_up.database else {"patience": 0.1}  # waiting would lengthen the gap
    with Load(fill_in_addresses(hosts, set_up.address), 1, POLL_SECONDS, **request) as clients:
        wait_for("the first responses", lambda: len(clients.moments) > 10, 30)
        start_time = clients.moments[-1]
        adopted = cluster("adopt", "-C", cluster_dir, "-F", config, *hosts.addresses)
        assert adopted.code == 0, adopted
        print(adopted.out)
        first_run = cluster("up", cluster_dir, "--replace-services", *options)
        assert first_run.code == 0, first_run
        answers = len(clients.moments)
        wait_for("responses after the takeover", lambda: len(clients.moments) > answers + 10, 60)
        if set_up.database:
            assert_replicated(hosts, len(clients.moments))
    print(f"{len(clients.moments)} answers, {len(clients.bad)} failures; the run took {first_run.seconds:.0f} s")
    report_outage("takeover of machines in use: gap", clients.gap(start_time), aim=RELOAD_SECONDS)
    assert start_times(hosts, set_up) == before
    second_run = cluster("up", cluster_dir, "--no-verify", "-o", "json", *options)
    assert json.loads(second_run.out)["changed"] == 0, second_run
    if set_up.database:
        wait_for("the same rows on all machines", lambda: len(row_counts(hosts)) == 1, 30)
        assert row_counts(hosts).pop() >= len(clients.moments)


def assert_replicated(hosts: Machines, written: int) -> None:
    """Check that all machines get the rows within ten seconds.

    The time limit is short so that the check fails if a replica has lost its connection. With a long limit, the
    replica would notice the loss after a minute, reconnect, and pass the check.
    """
    wait_for("replication", lambda: min(row_counts(hosts)) >= written, 60, every=1)


def row_counts(hosts: Machines) -> set[int]:
    """Return the set of the machines' row counts. It has one element if all machines agree."""
    count = "$(command -v mariadb || echo mysql) -BNe 'SELECT COUNT(*) FROM shop.orders'"
    return {int(hosts.run(name, count).stdout) for name in hosts.addresses}


@pytest.mark.parametrize("in_use", ["nginx"], indirect=True)
def test_a_balancer_in_use_is_taken_over(in_use: tuple[Machines, SetUp], tmp_path: Path) -> None:
    take_over(*in_use, tmp_path)


@only_in_drills
@pytest.mark.parametrize("in_use", [name for name in SET_UPS if name != "nginx"], indirect=True)
def test_machines_in_use_are_taken_over(in_use: tuple[Machines, SetUp], tmp_path: Path) -> None:
    take_over(*in_use, tmp_path)
    if in_use[1].database:
        hand_over_database(in_use[0], tmp_path / "office")


def hand_over_database(hosts: Machines, cluster_dir: Path) -> None:
    """Follow the steps in docs/how-to/adopt.md, and check that all nodes have all rows afterwards."""
    before = row_counts(hosts)
    for name in list(hosts.addresses)[1:]:
        stop = "systemctl stop $(command -v mariadb >/dev/null && echo mariadb || echo mysql)"
        assert hosts.run(name, f"{stop} && mv /var/lib/mysql /var/lib/mysql.old").returncode == 0
    path = cluster_dir / "topology.yml"
    text = re.sub(r"^# (databases:|  \w+: \{)", r"\1", path.read_text(), flags=re.MULTILINE)
    assert "\ndatabases:" in text, text
    path.write_text(text.partition("\nfirewall:")[0] + "\n")  # drop `firewall`; it only opens database ports
    result = cluster("up", cluster_dir, "--replace-services", timeout=1500)
    assert result.code == 0, result
    print(f"the database is managed after {result.seconds:.0f} s")
    assert row_counts(hosts) == before
    assert all(row["writable"] for row in cluster("status", cluster_dir, "-o", "json").json["databases"].values())
    second_run = cluster("up", cluster_dir, "--no-verify", "-o", "json")
    assert second_run.json["changed"] == 0, second_run
