"""The release 06aeaa77 creates a cluster. It gets closed ports and encrypted hops, and no request fails."""

import re
import subprocess
from shlex import quote

import pytest

from tests.figures import report

from .conftest import Stack, remove_earlier_labs, remove_lab
from .support.client import Load, TlsSettings
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.releases import install_release
from .support.scan import open_ports, outside_scanner
from .support.takeover import run

pytestmark = only_in_drills

ADDRESS, OFFICE = "10.89.120.100", "10.89.120.200"
TOPOLOGY = f"""\
name: e2e-access
provider: podman
network: {{subnet: 10.89.120.0/24}}
hardening: {{enabled: false}}
system: {{packages: [mariadb-client]}}
nodes: {{lb1: {{}}, lb2: {{}}, app1: {{}}, db1: {{}}, db2: {{}}}}
load_balancers:
  edge:
    nodes: [lb1, lb2]
    vrrp: {{advert_interval: 1s}}
    virtual_ips: [{{address: {ADDRESS}, prefer: lb1}}]
    frontends:
      secure: {{bind: 443, backend: shop, tls: {{}}}}
      plain: {{bind: 80, backend: pages}}
    backends:
      shop: {{nodes: [app1, lb2], port: 8080}}
      pages: {{nodes: [app1, lb2], port: 8080}}
web:
  shop: {{nodes: [app1, lb2], port: 8080}}
databases:
  main:
    nodes: [db1, db2]
    arbiter: lb2
    through: edge
    schemas: [shop]
    accounts: {{shop: {{schemas: [shop], rights: owner}}}}
    settings: {{innodb_buffer_pool_size: 64M}}
caches:
  sessions:
    {{nodes: [db1, db2], sentinels: [db1, db2, app1], through: edge, memory: 64m, accounts: {{shop: {{}}}}}}
  pages: {{engine: memcached, nodes: [db1], memory: 64m}}
shares:
  uploads: {{nodes: [db1, db2], arbiter: lb2, mount: {{path: /srv/uploads, nodes: [app1]}}}}
applications:
  shop: {{nodes: [app1], databases: {{main: shop}}, caches: {{sessions: shop, pages: null}}, shares: [uploads]}}
"""
# The lines that `plan` names, and that keep the clients.
KEEPING = (
    TOPOLOGY.replace("[db1], memory: 64m", "[db1], memory: 64m, login: false, tls: false").replace(
        "0/24}", "0/24, trusted: true}"
    )
    + f"firewall: {{data: [{OFFICE}/32]}}\n"
)
# The application opens new connections all the time, and logs the outcome of each request.
APPLICATION = r"""
. /etc/cluster/applications/shop/settings.env
while sleep 0.2; do
  mariadb --no-defaults -h $DATABASE_MAIN_HOST --ssl-ca $CA_FILE -u shop "-p$DATABASE_MAIN_PASSWORD" shop \
    -e 'CREATE TABLE IF NOT EXISTS orders (id SERIAL PRIMARY KEY); INSERT INTO orders VALUES (); SELECT "OK"' -N
  redis-cli --tls --cacert $CA_FILE -h $CACHE_SESSIONS_HOST --user shop --pass "$CACHE_SESSIONS_PASSWORD" \
    --no-auth-warning set a b
  (exec 3<>/dev/tcp/db1/11211; printf 'set a 0 0 1\r\nb\r\n' >&3; read -r line <&3; echo "${line/STORED?/OK}")
  echo file >/srv/uploads/file && echo OK
done >/run/requests 2>&1
"""


@pytest.fixture(scope="module")
def old(tmp_path_factory):
    release, folder = (
        install_release("06aeaa77", tmp_path_factory.mktemp("release")),
        tmp_path_factory.mktemp("lab"),
    )
    remove_earlier_labs()
    (folder / "topology.yml").write_text(TOPOLOGY)
    try:
        stack = Stack(folder, run(folder, "up --no-verify", release))
        (folder / "root.pem").write_text(run(folder, "certs authority", release).out)
        yield stack
    finally:
        remove_lab(folder)


def requests_per_second(scheme):
    """Return the best of three runs, over connections that stay open."""
    command = ["wrk", "-t1", "-c16", "-d4s", f"{scheme}://{ADDRESS}/"]
    outputs = [subprocess.run(command, capture_output=True, text=True, check=True).stdout for _ in range(3)]
    assert not any("Non-2xx" in output for output in outputs)
    return max(float(re.search(r"Requests/sec: +(\S+)", output)[1]) for output in outputs)


def test_no_request_of_a_declared_client_fails(old):
    before = {scheme: requests_per_second(scheme) for scheme in ("http", "https")}
    old.on(
        "app1",
        f"echo {quote(APPLICATION)} >/run/application; systemd-run -q --unit=application bash /run/application",
    )
    tls = TlsSettings((old.folder / "root.pem").read_text(), "edge-vip1")
    with outside_scanner(old, OFFICE) as office:
        old.lab.exec(office.node, ["bash", "-c", f"exec 3<>/dev/tcp/{ADDRESS}/3306; sleep 600 >/dev/null 2>&1 &"])
        plan = " ".join(
            cluster(
                "plan", old.folder, "--only=firewall", "--only=caches", "--only=shares", timeout=900
            ).out.split()
        )
        for words in (f"{OFFICE} (frontend main-write", f"data: [{OFFICE}/32]", "`login: false`", "trusted: true"):
            assert words in plan
        assert cluster("up", old.folder, "--yes").code == 6
        (old.folder / "topology.yml").write_text(KEEPING)
        with Load(ADDRESS, clients=2, pause=0.05, tls=tls) as load:
            run(old.folder, "up")
        assert open_ports(old, office, ADDRESS, "tcp", (443, 3306, 6379)) == {443, 3306, 6379}
    with outside_scanner(old, "10.89.120.201") as stranger:
        assert open_ports(old, stranger, ADDRESS, "tcp", (443, 3306, 6379)) == {443}
    old.on("app1", "systemctl stop application")
    assert (load.bad, {*load.good}) == ([], {"app1", "lb2"})
    requests = old.on("app1", "cat /run/requests").splitlines()
    assert (len(requests) > 100, {*requests}) == (True, {"OK"})
    for scheme, rate in before.items():
        now = requests_per_second(scheme)
        report(
            f"requests per second over {scheme}: {now:.0f} against {rate:.0f} of 06aeaa77", 100 * now / rate, "%"
        )


def test_the_balancers_agree_over_tls_and_keep_the_choice_at_a_reload(old):
    def ask(node, command):
        return old.on(node, f"echo '{command}' | socat - /run/haproxy/admin.sock")

    ask("lb1", "set table main-write key 1 data.server_id 2")
    wait_for("lb2 to learn it", lambda: "server_id=2" in ask("lb2", "show table main-write"), 30)
    old.on("lb2", "systemctl stop haproxy")
    old.on("lb1", "systemctl reload haproxy; sleep 3")
    assert "server_id=2" in ask("lb1", "show table main-write")
    old.on("lb2", "systemctl start haproxy")
    wait_for("lb2 to learn it again", lambda: "server_id=2" in ask("lb2", "show table main-write"), 30)


def test_memcached_and_the_shares_follow_with_consent(old):
    (old.folder / "topology.yml").write_text(TOPOLOGY)
    old.on("app1", "echo file >/srv/uploads/file")
    run(old.folder, "up --accept-loss caches.pages --accept-loss shares")
    assert old.on("app1", "cat /srv/uploads/file") == "file\n"
    assert "CACHE_PAGES_PASSWORD=" in old.on("app1", "cat /etc/cluster/applications/shop/settings.env")
    assert "Peer in Cluster (Connected)" in old.on(
        "db1", "test -e /var/lib/glusterd/secure-access && gluster peer status"
    )
