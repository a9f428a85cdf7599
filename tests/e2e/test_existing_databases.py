"""`up` keeps all rows on machines whose database server is already in use.

`make test` runs one short test. `make drill` runs all other combinations.
"""

from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import pytest
import yaml

from .support import machines
from .support.command import Done, cluster
from .support.data_tier import DRILL, only_in_drills

SUBNET = "10.89.152.0/24"
STAGES = tuple(word for stage in ("base", "certificates", "database") for word in ("--only", stage))
REFUSED = 1


@dataclass(frozen=True)
class Server:
    """A database server as Debian installs it.

    Attributes:
        name: The name of its systemd unit and of its client.
        fill_sql: SQL that creates the rows.
        count: SQL that counts the rows.
        rows: The expected output of `count`.
        release: The Debian release for tests in which the server runs.
        stopped_release: The release for tests in which the server is stopped. For MariaDB it differs from
            `release`, so that the tests cover both releases.
    """

    name: str
    fill_sql: str
    count: str
    rows: str
    release: str = "trixie"
    stopped_release: str = "bookworm"


MARIADB = Server(
    "mariadb",
    fill_sql="""CREATE SCHEMA {0}; USE {0}; CREATE TABLE orders (id INT PRIMARY KEY, text TEXT);
    INSERT INTO orders SELECT seq, UUID() FROM seq_1_to_5000;
    CREATE TABLE visits (id INT PRIMARY KEY) ENGINE=MyISAM; INSERT INTO visits SELECT seq FROM seq_1_to_700;""",
    count="SELECT COUNT(*) FROM {0}.orders UNION ALL SELECT COUNT(*) FROM {0}.visits",
    rows="5000 700",
)
MYSQL = Server(
    "mysql",
    fill_sql="""CREATE SCHEMA {0}; USE {0}; CREATE TABLE orders (id INT PRIMARY KEY, text TEXT);
    SET cte_max_recursion_depth = 5000; INSERT INTO orders WITH RECURSIVE numbers (id) AS
    (SELECT 1 UNION ALL SELECT id + 1 FROM numbers WHERE id < 5000) SELECT id, UUID() FROM numbers;""",
    count="SELECT COUNT(*) FROM {0}.orders",
    rows="5000",
    release="sid",  # Debian has MySQL in no other release
    stopped_release="sid",
)
MODES = {
    "galera": (MARIADB, ("db1", "db2", "db3")),
    "replication": (MARIADB, ("db1", "db2")),
    "group_replication": (MYSQL, ("db1", "db2", "db3")),
}


@dataclass(frozen=True)
class Site:
    """Machines, and the topology of a database on them."""

    machines: machines.Machines
    folder: Path
    mode: str

    @property
    def server(self) -> Server:
        """Return the server of this mode."""
        return MODES[self.mode][0]

    def write_topology(self, nodes: tuple[str, ...], database: Mapping[str, Any], **sections: Any) -> None:
        """Write the topology. `database` overrides settings of the database, and `sections` are added."""
        defaults = {
            "mode": self.mode,
            "engine": self.server.name,
            "nodes": list(nodes),
            "schemas": ["shop"],
            "accounts": {"shop": {"schemas": ["shop"]}},
            "settings": {
                "innodb_buffer_pool_size": "64M",
                "performance_schema": "ON" if self.server is MYSQL else "OFF",
            },
        }
        topology = self.machines.topology() | {"databases": {"main": defaults | database}} | sections
        (self.folder / "topology.yml").write_text(yaml.safe_dump(topology))

    def install_servers(self, schemas: Mapping[str, str], *, running: bool = True) -> None:
        """Install a server with rows on some machines. `schemas` maps each machine to the name of its schema."""
        name, stop = self.server.name, "" if running else f"; systemctl stop {self.server.name}"
        install = machines.install_command(f"{'--install-recommends' if DRILL else ''} {name}-server")
        with ThreadPoolExecutor() as pool:
            commands = [
                f'{install} && {name} -e "{self.server.fill_sql.format(schema)}"{stop}'
                for schema in schemas.values()
            ]
            list(pool.map(self.run, schemas, commands))

    def run(self, node: str, command: str) -> str:
        """Run a shell command as root on a machine."""
        done = self.machines.run(node, command)
        assert done.returncode == 0, f"{command}\n{done.stdout[-2000:]}\n{done.stderr[-2000:]}"
        return str(done.stdout).strip()

    def rows(self, schema: str) -> set[str]:
        """Return the set of the nodes' row counts for a schema. It has one element if all nodes agree."""
        command = f'{self.server.name} -BNe "{self.server.count.format(schema)}" | xargs'
        return {self.run(node, command) for node in self.machines.addresses}

    def up(self, *args: str) -> Done:
        """Run `cluster up` for the database."""
        return cluster("up", self.folder, *STAGES, "--no-verify", *args, timeout=1500)

    def converge(self) -> None:
        """Check that the first `up` succeeds, and that the second one changes nothing.

        For Galera, `up` first names the MyISAM table. It is converted once the nodes have copied it.
        """
        done = self.up()
        if self.mode == "galera":
            assert done.code == 6, done
            assert "ALTER TABLE shop.visits ENGINE=InnoDB" in " ".join(done.err.split()), done
            done = self.up("--accept-loss", "databases.main")
            self.run("db1", "mariadb -e 'ALTER TABLE shop.visits ENGINE=InnoDB'")
        assert done.code == 0, done
        rerun = self.up("-o", "json")
        assert rerun.json["changed"] == 0, rerun


@pytest.fixture
def site(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[Site]:
    """Return new machines with a topology for the test's `mode` parameter."""
    parameters = request.node.callspec.params
    mode = parameters["mode"]
    server, nodes = MODES[mode]
    release = server.release if parameters.get("running", True) else server.stopped_release
    with machines.running("dbpast-existing", SUBNET, dict.fromkeys(nodes, release), tmp_path) as hosts:
        new_site = Site(hosts, tmp_path, mode)
        new_site.write_topology(nodes, {})
        yield new_site


def check_two_servers_refused(site: Site, first: str, second: str) -> None:
    """Install servers on two machines, and check that `up` fails before it changes them."""
    site.install_servers({first: "shop", second: "wiki"})
    show_start_time = f"systemctl show -p ActiveEnterTimestamp {site.server.name}"
    before = [site.run(node, show_start_time) for node in (first, second)]
    refused = site.up()
    assert refused.code == REFUSED, refused
    assert f"{first}: shop (" in refused.err, refused
    assert f"{second}: wiki (" in refused.err, refused
    assert [site.run(node, show_start_time) for node in (first, second)] == before


@pytest.mark.parametrize("mode", ["replication"])
def test_two_machines_in_use_are_refused(site: Site, mode: str) -> None:
    """`up` refuses to join two servers that both have data.

    This is the only test of the module that `make test` runs. It stops at the error, because resolving the
    conflict and running `up` again would take minutes.
    """
    del mode
    check_two_servers_refused(site, "db2", "db1")


@only_in_drills
@pytest.mark.parametrize("mode", ["galera", "group_replication"])
def test_a_database_is_created_once_only_one_machine_has_data(site: Site, mode: str) -> None:
    """`up` succeeds after the user follows its error message. The data that was moved aside is kept."""
    del mode
    check_two_servers_refused(site, "db2", "db3")
    site.run("db3", f"systemctl stop {site.server.name} && mv /var/lib/mysql /var/lib/mysql.old")
    site.converge()
    assert site.rows("shop") == {site.server.rows}
    assert site.run("db3", "ls /var/lib/mysql.old/wiki/orders.ibd")


@only_in_drills
@pytest.mark.parametrize("running", [True, False], ids=["running", "stopped"])
@pytest.mark.parametrize(("mode", "node"), [(mode, node) for mode, (_, nodes) in MODES.items() for node in nodes])
def test_existing_rows_reach_every_node(site: Site, mode: str, node: str, running: bool) -> None:  # noqa: FBT001
    """`plan` names the one node that has the rows. After the first `up`, all nodes have these rows."""
    del mode
    site.install_servers({node: "shop"}, running=running)
    plan = cluster("plan", site.folder, *STAGES)
    assert plan.code == 3, plan
    assert f"starts with the data of {node}" in plan.out, plan
    assert ("restarted once" in plan.out) is running, plan
    site.converge()
    assert site.rows("shop") == {site.server.rows}


@only_in_drills
@pytest.mark.parametrize("mode", ["galera"])
def test_a_server_in_use_is_not_stopped_for_another_role(site: Site, mode: str) -> None:
    """`up` refuses to make a machine a spare, a standby or a backup node while its database server has data.

    These roles would stop the existing server.
    """
    del mode
    site.install_servers({"db3": "shop"})
    nodes, arbiter = ("db1", "db2"), {"arbiter": "db3"}
    cases: list[tuple[dict[str, Any], dict[str, Any]]] = [
        ({"mode": "replication", "spares": ["db3"]}, {}),
        ({"mode": "replication", "standby": {"db3": "0s"}}, {}),
        (arbiter, {"backup": {"nodes": ["db3"]}}),
    ]
    for database, sections in cases:
        site.write_topology(nodes, database, **sections)
        refused = site.up("--only", "backup", "--only", "standby")
        assert refused.code == REFUSED, refused
        assert "db3: shop (" in refused.err, refused
        assert site.run("db3", "systemctl is-active mariadb") == "active"


@only_in_drills
@pytest.mark.parametrize("mode", ["replication"])
def test_a_small_disk_is_refused_before_a_change(site: Site, mode: str) -> None:
    """`up` reports the lack of space, and succeeds after the disk has grown.

    The data directory is a mount point here, which must work too.
    """
    del mode
    site.install_servers({"db2": "shop"})
    site.run("db1", "mkdir -p /var/lib/mysql && mount -t tmpfs -o size=200M tmpfs /var/lib/mysql")
    refused = site.up()
    assert refused.code == REFUSED, refused
    assert "db1 has no room for a copy of the data of db2" in refused.err, refused
    site.run("db1", "mount -o remount,size=2G /var/lib/mysql")
    site.converge()
    assert site.rows("shop") == {site.server.rows}


@only_in_drills
@pytest.mark.parametrize("mode", ["replication"])
def test_a_failed_replica_stops_the_run_and_the_reason_is_shown(site: Site, mode: str) -> None:
    """A replica cannot start, because its port is taken. The existing server keeps running; a later `up` works."""
    del mode
    site.install_servers({"db2": "shop"})
    address = site.machines.addresses["db1"]
    # `up` refuses a port that is in use beforehand, so the other program starts together with the server.
    other = f"[Service]\\nExecStart=python3 -m http.server 3306 --bind {address}\\nExecStartPost=sleep 2\\n"
    site.run(
        "db1",
        f"cd /etc/systemd/system && printf '{other}' >other.service && mkdir mariadb.service.d && "
        "printf '[Unit]\\nWants=other.service\\nAfter=other.service\\n' >mariadb.service.d/other.conf",
    )
    failed = site.up()
    assert failed.code == REFUSED, failed
    assert "ddress already in use" in failed.err, failed
    site.run("db2", "mariadb -e 'CREATE TABLE shop.later (id INT); INSERT INTO shop.later VALUES (1)'")
    site.run("db1", "systemctl stop other && rm /etc/systemd/system/other.service && systemctl daemon-reload")
    site.converge()
    assert site.rows("shop") == {site.server.rows}


@only_in_drills
@pytest.mark.parametrize("mode", ["galera"])
def test_data_of_another_database_is_kept_beside_the_new_one(site: Site, mode: str) -> None:
    """A node with another Galera group's data gets a full copy. `up` names the directory with the old data."""
    del mode
    site.install_servers({"db1": "shop"})
    site.converge()
    change_uuid = "s/^uuid:.*/uuid: 11111111-2222-3333-4444-555555555555/"
    site.run("db3", f"systemctl stop mariadb && sed -i '{change_uuid}' /var/lib/mysql/grastate.dat")
    done = site.up()
    assert done.code == 0, done
    assert "rm -r /var/lib/mysql.before-" in done.err, done
    assert site.run("db3", "ls /var/lib/mysql.before-*/shop/orders.ibd")
    assert site.rows("shop") == {site.server.rows}
