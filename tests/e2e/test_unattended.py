"""What nodes do while no command runs: they renew certificates, and take turns to install updates."""

import json
import socket
import ssl
import time
from collections.abc import Iterator
from contextlib import closing
from itertools import combinations
from threading import Event, Thread

import pymysql
import pytest

from .conftest import Stack, lab_folder, running_lab
from .support.client import Load, TlsSettings
from .support.command import Done, cluster, wait_for
from .support.pebble import start_pebble

LIFE = 120  # seconds, for both the cluster's certificates and those of the ACME service
VIP, NODES = "10.89.185.100", ("n1", "n2", "n3")
TOPOLOGY = f"""
name: e2e-unattended
provider: podman
network: {{subnet: 10.89.185.0/24}}
nodes:
  n[1:3]: {{}}
system: {{packages: [pebble]}}
firewall: {{open: [{{port: 14000, nodes: [n1]}}]}}
certificates:
  life: 90d
  acme: {{directory: "https://10.89.185.11:14000/dir", authority: acme-root.pem}}
load_balancers:
  edge:
    nodes: [n2, n3]
    vrrp: {{advert_interval: 1s}}
    virtual_ips: [{{address: {VIP}}}]
    frontends:
      plain: {{bind: 80, redirect: secure}}
      secure:
        bind: 443
        backend: shop
        tls: {{names: [shop.example.com], certificates: [{{names: [www.example.com]}}]}}
    backends: {{shop: {{nodes: [n1], port: 80}}}}
web:
  shop: {{nodes: [n1]}}
databases:
  main:
    nodes: [n1, n2]
    arbiter: n3
    through: edge
    ports: {{write: 3316, read: 3317}}
    schemas: [shop]
    accounts: {{shop: {{schemas: [shop]}}}}
    settings: {{innodb_buffer_pool_size: 64M, performance_schema: "OFF"}}
caches:
  sessions: {{nodes: [n1, n2, n3], memory: 64m}}
"""
# Replaces the installation of updates, which needs a mirror, and shortens the wait for the node's turn.
UPDATES = """[Service]
ExecCondition=
ExecCondition=/usr/bin/python3 -IB /usr/local/lib/cluster/await-turn /etc/cluster/updates.json 0
ExecStartPre=
ExecStart=
ExecStart=/usr/bin/touch /run/updated
"""
Clients = dict[str, TlsSettings]


@pytest.fixture(scope="module")
def alone(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Run a database, a cache and a frontend."""
    folder = lab_folder(tmp_path_factory.mktemp("unattended"))
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "acme-root.pem").write_text("none yet\n")
    with running_lab(folder, TOPOLOGY, "--no-verify") as stack:
        yield stack
        for node in NODES:
            print(stack.on(node, "journalctl --no-pager -t cluster-renew -n 40"))


@pytest.fixture(scope="module")
def clients(alone: Stack) -> Clients:
    """Shorten the lifetime, and use an ACME service. Return the clients' settings, by the certificate's source."""
    public_root = start_pebble(alone, "n1", {"www.example.com": VIP}, LIFE)
    text = TOPOLOGY.replace("[www.example.com]", "[www.example.com], acme: true")
    (alone.folder / "topology.yml").write_text(text.replace("life: 90d", f"life: {LIFE}s"))
    done = up(alone, "certificates", "load_balancer")
    assert done.code == 0, done
    own_root = cluster("certs", "authority", "-C", alone.folder).out
    return {"own": TlsSettings(own_root, "shop.example.com"), "acme": TlsSettings(public_root, "www.example.com")}


def up(stack: Stack, *stages: str) -> Done:
    return cluster("up", stack.folder, *(f"--only={stage}" for stage in stages), "--no-verify", "-o", "json")


def serial(settings: TlsSettings) -> str:
    """Return the serial number of the frontend's certificate. Raises an error if it is not valid."""
    context = ssl.create_default_context(cadata=settings.root_certificate)
    with (
        socket.create_connection((VIP, 443), timeout=10) as plain,
        context.wrap_socket(plain, server_hostname=settings.name) as connection,
    ):
        return str((connection.getpeercert() or {})["serialNumber"])


class Writer(Thread):
    """A client of the database that opens a connection for each row, and checks the server's certificate."""

    def __init__(self, root: str, password: str) -> None:
        super().__init__(daemon=True)
        self.context, self.password = ssl.create_default_context(cadata=root), password
        self.stopping, self.written, self.errors = Event(), 0, list[str]()

    def execute(self, statement: str) -> tuple:  # type: ignore[type-arg]
        link = pymysql.connect(
            host=VIP, port=3316, user="shop", password=self.password, ssl=self.context, autocommit=True
        )
        with closing(link), link.cursor() as cursor:
            cursor.execute(statement)
            return tuple(cursor.fetchall())

    def run(self) -> None:
        while not self.stopping.wait(0.5):
            try:
                self.execute("INSERT INTO shop.orders VALUES ()")
                self.written += 1
            except pymysql.MySQLError as error:
                self.errors.append(f"{time.strftime('%X')} {error}")


def restarts(stack: Stack, node: str, since: float) -> list[tuple[float, float]]:
    """Return when each restart of the node's Sentinel by the renewal began, and when it was healthy again."""
    lines = stack.on(node, f"journalctl -t cluster-renew --since @{since:.0f} -o json").splitlines()
    rows = [(int(row["__REALTIME_TIMESTAMP"]) / 1e6, row["MESSAGE"].split()) for row in map(json.loads, lines)]
    return [
        (at - float(words[3]), at) for at, words in rows if words[:3] == ["cluster-sentinel:", "restart", "took"]
    ]


def test_updates_wait_while_another_member_is_down(alone: Stack) -> None:
    folder = "/run/systemd/system/apt-daily-upgrade.service.d"
    alone.on(
        "n1", f"mkdir -p {folder}; cat > {folder}/90-test.conf <<'END'\n{UPDATES}END\nsystemctl daemon-reload"
    )

    def updates() -> bool:
        return (
            "updated"
            in alone.on("n1", "rm -f /run/updated; systemctl start apt-daily-upgrade; ls /run", 120).split()
        )

    alone.on("n2", "systemctl stop cluster-cache")
    assert not updates()
    assert "n2 does not run cluster-cache.service" in alone.on("n1", "cat /run/cluster/updates-postponed")
    alone.on("n2", "systemctl start cluster-cache")
    wait_for("n1 to install updates", updates, 90, every=2)
    assert "updates-postponed" not in alone.on("n1", "ls /run/cluster")


def test_clients_keep_working_through_three_lifetimes(alone: Stack, clients: Clients) -> None:
    own, public = clients["own"], clients["acme"]
    alone.on("n1", "mariadb -e 'CREATE TABLE shop.orders (id INT AUTO_INCREMENT PRIMARY KEY)'")
    writer = Writer(
        own.root_certificate, cluster("secrets", "show", "database_main.shop", "-C", alone.folder).out.strip()
    )
    began, seen = time.time(), {settings.name: set[str]() for settings in (own, public)}
    writer.start()
    with Load(VIP, 1, 0.3, tls=own) as own_load, Load(VIP, 1, 0.3, tls=public) as public_load:
        while time.time() < began + 3 * LIFE:
            for settings in (own, public):
                seen[settings.name].add(serial(settings))
            own_load.run(10)
    writer.stopping.set()
    writer.join()
    print(f"{writer.written} rows, {own_load.good.total()} and {public_load.good.total()} answers")
    assert (writer.errors, own_load.bad, public_load.bad) == ([], [], [])
    assert min(writer.written, own_load.good.total(), public_load.good.total()) > 100
    assert writer.execute("SELECT COUNT(*) FROM shop.orders") == ((writer.written,),)
    assert min(map(len, seen.values())) >= 4
    by_node = [restarts(alone, node, began) for node in NODES]
    assert min(map(len, by_node)) >= 3
    for one, other in combinations([each for times in by_node for each in times], 2):
        assert one[1] <= other[0] or other[1] <= one[0], "two Sentinels restarted at the same time"
    alone.settle()


@pytest.mark.parametrize(
    ("source", "stages"), [("own", "certificates database"), ("acme", "certificates load_balancer")]
)
def test_a_run_after_a_renewal_changes_nothing(alone: Stack, clients: Clients, source: str, stages: str) -> None:
    """A run can meet the next renewal, because the lifetime is so short. It is then repeated after another one."""
    for _ in range(4):
        done = up(alone, *stages.split())
        assert done.code == 0, done
        if done.json["changed"] == 0:
            return
        print(done)
        before = serial(clients[source])
        wait_for("a renewal", lambda before=before: serial(clients[source]) != before, 2 * LIFE, every=2)
    pytest.fail("each run has changed something")
