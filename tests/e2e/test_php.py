"""nginx and Apache run PHP scripts alike, on Debian 12 and 13."""

import http.client
import json
import ssl
from concurrent.futures import ThreadPoolExecutor

import pytest

from .conftest import running_lab
from .support.client import Load
from .support.command import CHECKOUT, cluster, wait_for
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

CLIENT, BALANCER, SERVERS = "10.89.55.1", "10.89.55.11", {"web1": "10.89.55.12", "web2": "10.89.55.13"}
TOPOLOGY = """\
name: e2e-php
provider: podman
network: {subnet: 10.89.55.0/24}
lab: {release: RELEASE}
hardening: {enabled: false}
nodes: {lb1: {}, web1: {}, web2: {}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends:
      plain: {bind: 80, backend: shop}
      secure: {bind: 443, backend: shop, tls: {}}
    backends: {shop: {nodes: [web1, web2], port: 80}}
web:
  listed-nginx: &listed
    nodes: [web1]
    site: SCRIPTS
    php: {scripts: [index.php, admin/index.php], workers: 2, settings: {upload_max_filesize: 21M}}
  listed-apache: {<<: *listed, nodes: [web2], engine: apache}
  all-nginx: &all {nodes: [web1], port: 81, root: /srv/www/listed-nginx, php: {fallback: null}}
  all-apache: {<<: *all, nodes: [web2], engine: apache, root: /srv/www/listed-apache}
""".replace("SCRIPTS", str(CHECKOUT / "molecule/web/scripts"))


@pytest.fixture(scope="module", params=["bookworm", "trixie"])
def lab(request, tmp_path_factory):
    with running_lab(tmp_path_factory.mktemp("php"), TOPOLOGY.replace("RELEASE", request.param)) as stack:
        yield stack


@pytest.fixture(params=SERVERS)
def server(request, lab):
    lab.settle()
    return SERVERS[request.param]


def get(address, path, port=80, context=None, **headers):
    kind, options = (
        (http.client.HTTPSConnection, {"context": context}) if context else (http.client.HTTPConnection, {})
    )
    connection = kind(address, port, timeout=30, **options)
    connection.request("GET", path, headers=headers)
    response = connection.getresponse()
    return response.status, response.read().decode()


def test_scripts_get_the_request_and_the_settings(server):
    seen = json.loads(get(server, "/index.php/a/b?x=1", Authorization="Bearer t", Host="shop.example.com:8000")[1])
    assert (seen["SCRIPT_NAME"], seen["PATH_INFO"], seen["QUERY_STRING"]) == ("/index.php", "/a/b", "x=1")
    assert (seen["HTTP_AUTHORIZATION"], seen["HTTP_HOST"]) == ("Bearer t", "shop.example.com:8000")
    assert seen["upload_max_filesize"] == "21M"
    assert get(server, "/admin/") == (200, "admin")


def test_requests_without_a_file_go_to_the_fallback(server):
    seen = json.loads(get(server, "/cart/7?x=1")[1])
    assert (seen["SCRIPT_NAME"], seen["REQUEST_URI"], seen["QUERY_STRING"]) == ("/index.php", "/cart/7?x=1", "x=1")
    assert get(server, "/uploads/notes.txt") == (200, "text\n")
    assert get(server, "/cart/7", 81)[0] == 404


def test_only_listed_scripts_run(server):
    for path in ("/uploads/script.php", "/uploads/script.php/x", "/.settings", "/index.php/../uploads/script.php"):
        assert get(server, path)[0] == 404, path
    assert get(server, "/uploads/script.php", 81) == (200, "uploadedscript")
    for path in ("/uploads/notes.txt/x.php", "/missing.php", "/.settings"):
        assert get(server, path, 81)[0] == 404, path


def test_scripts_see_the_client_behind_the_load_balancer(lab):
    context = ssl.create_default_context(cadata=cluster("certs", "authority", "-C", lab.folder).out)
    for _ in SERVERS:
        seen = json.loads(get(BALANCER, "/", 443, context, **{"X-Forwarded-For": "192.0.2.1"})[1])
        assert (seen["REMOTE_ADDR"], seen["HTTPS"]) == (CLIENT, "on")
    for _ in SERVERS:
        assert "HTTPS" not in json.loads(get(BALANCER, "/", **{"X-Forwarded-Proto": "https"})[1])


def test_a_busy_node_is_healthy(server):
    with ThreadPoolExecutor(4) as pool:
        slow = [pool.submit(get, server, "/?sleep=4") for _ in range(4)]
        assert [get(server, "/healthz")[0] for _ in range(5)] == [200] * 5
        assert not any(request.done() for request in slow)


@pytest.mark.parametrize("node", SERVERS)
def test_a_node_without_php_is_unhealthy_until_the_next_run(lab, node):
    lab.on(node, "systemctl stop cluster-php")
    assert get(SERVERS[node], "/healthz")[0] >= 500
    wait_for("the load balancer to notice", lambda: {get(BALANCER, "/")[0] for _ in range(4)} == {200}, 30)
    assert cluster("up", lab.folder).code == 0
    assert get(SERVERS[node], "/healthz")[0] == 200


def test_a_changed_setting_fails_no_request(lab):
    lab.settle()
    path = lab.folder / "topology.yml"
    path.write_text(path.read_text().replace("21M", "22M"))
    with Load(BALANCER, pause=0.05) as load:
        done = cluster("up", lab.folder)
    assert done.code == 0, done
    assert not load.bad
    assert {json.loads(get(address, "/")[1])["upload_max_filesize"] for address in SERVERS.values()} == {"22M"}
    assert cluster("up", lab.folder, "-o", "json").json["changed"] == 0
