"""`cluster tune` under load: it mends planted mistakes, leaves a sound cluster alone, and takes back harm."""

import time
from statistics import mean

import pytest

from .conftest import running_lab
from .support.command import CHECKOUT, cluster
from .support.data_tier import only_in_drills
from .support.steady import since, visitors

pytestmark = only_in_drills

BALANCER, PERIOD = "10.89.196.11", 30
TOPOLOGY = """\
name: e2e-tune
provider: podman
network: {subnet: 10.89.196.0/24}
lab: {release: trixie}
hardening: {enabled: false}
nodes: {lb1: {}, db1: {}, db2: {}, web1: {}, web2: {}}
monitoring: {nodes: [lb1], interval: 3s}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [web1, web2], port: 80, check: {timeout: 3s}}}
web:
  shop:
    nodes: [web1, web2]
    site: SITE
    php: {extensions: [mysql], workers: 30} # a comment that stays
databases:
  main:
    through: edge
    nodes: [db1, db2]
    arbiter: lb1
    schemas: [shop]
    accounts: {shop: {schemas: [shop]}}
    settings: {innodb_buffer_pool_size: 8M, max_connections: 10}
applications:
  shop: {nodes: [web1, web2], user: www-data, databases: {main: shop}}
""".replace("SITE", str(CHECKOUT / "tests/e2e/support/tuned_site"))
PRODUCTS = """CREATE TABLE IF NOT EXISTS products (id INT PRIMARY KEY, text VARCHAR(400))
    IGNORE SELECT seq AS id, REPEAT(MD5(seq), 12) AS text FROM seq_1_to_100000; ANALYZE TABLE products"""


@pytest.fixture(scope="module")
def lab(tmp_path_factory):
    with running_lab(tmp_path_factory.mktemp("tune"), TOPOLOGY, "--no-verify") as stack:
        stack.on("db1", f'mariadb --no-defaults --skip-ssl shop -e "{PRODUCTS}"', 300)
        stack.on("web2", "echo 5 >/srv/slowness")
        yield stack


def tune(lab, *options):
    periods = ("--over", f"{PERIOD}s", *(("--watch", f"{PERIOD}s") if "--apply" in options else ()))
    done = cluster("tune", lab.folder, *periods, "-o", "json", *options, timeout=1200)
    assert done.code == 0, done
    print(done.out)
    return done.json


def edit(lab, old, new):
    path = lab.folder / "topology.yml"
    if new not in path.read_text():
        path.write_text(path.read_text().replace(old, new))
        assert cluster("up", lab.folder, "--no-verify", timeout=600).code == 0
    return path.read_text()


def test_an_idle_cluster_has_too_little_data(lab):
    document = tune(lab)
    assert not document["proposals"]
    assert any("too little data" in note["text"] for note in document["notes"])


def test_three_planted_mistakes_are_found_and_mended(lab):
    with visitors(BALANCER, "/products", 25) as answers:
        time.sleep(PERIOD + 5)
        before, found = list(answers), tune(lab)
        assert [row["kind"] for row in found["proposals"]] == ["connections", "buffer-pool", "weights"]
        assert found["routes"][0]["route"] == "GET /products/*"
        assert found["statements"][0]["statement"].endswith("WHERE id IN (?) AND text <> ?")

        tried = tune(lab, "--apply", "--yes")["tried"]
        assert [(row["kind"], row["result"]) for row in tried] == [
            (row["kind"], "helped") for row in found["proposals"]
        ]

        start = time.monotonic()
        time.sleep(PERIOD)
        sound = tune(lab)
    after = since(answers, start)
    assert (sound["proposals"], sound["notes"]) == ([], [])
    assert any(answer.status != 200 for answer in before)
    assert all(answer.status == 200 for answer in after)
    served_before = mean(answer.seconds for answer in before if answer.status == 200)
    assert mean(answer.seconds for answer in after) < 0.8 * served_before
    assert "# a comment that stays" in (lab.folder / "topology.yml").read_text()


def test_a_change_that_harms_is_taken_back(lab):
    lab.on("web2", "rm -f /srv/slowness")
    for node, row in lab.workspace.topology.nodes.items():
        if row.weight > 1:
            edit(lab, f"{node}: {{weight: {row.weight}}}", f"{node}: {{weight: 1 }}")
    text = edit(lab, "workers: 30", "workers: 2")
    with visitors(BALANCER, "/contended", 200, at_most=16):
        time.sleep(PERIOD + 5)
        (trial,) = tune(lab, "--apply", "--yes", "--only", "workers")["tried"]
        assert (trial["change"], trial["result"], trial["kept"]) == (
            "raise php.workers from 2 to 4",
            "harmed",
            False,
        )
        assert (lab.folder / "topology.yml").read_text() == text
        assert "pm.max_children = 2\n" in lab.on("web1", "grep -rh pm.max_children /etc/cluster")
        time.sleep(PERIOD)
        again = tune(lab, "--apply", "--yes", "--only", "workers")
    assert not again["tried"]
    assert "tried before" in again["proposals"][0]["by_hand"]


def test_servers_are_added_and_removed_within_the_bounds(lab):
    edit(lab, "workers: 30", "workers: 2")
    edit(lab, "    site:", "    scale: {min: 2, max: 3}\n    site:")
    with visitors(BALANCER, "/wait", 200, at_most=12) as answers:
        time.sleep(PERIOD + 5)
        document = tune(lab, "--apply", "--yes", "--only", "servers")
    assert [(row["add"], row["kept"]) for row in document["tried"]] == [("shop-auto1", True)]
    assert "allows 3 servers" in document["proposals"][0]["by_hand"]
    assert {(answer.status, answer.server) for answer in answers} == {
        (200, node) for node in ("web1", "web2", "shop-auto1")
    }
    with visitors(BALANCER, "/wait", 8) as answers:
        time.sleep(PERIOD + 5)
        document = tune(lab, "--apply", "--yes", "--only", "servers")
    assert [(row["remove"], row["kept"]) for row in document["tried"]] == [("shop-auto1", True)]
    assert not document["proposals"]
    assert {answer.status for answer in answers} == {200}
    assert lab.workspace.topology.web["shop"].nodes == ("web1", "web2")
