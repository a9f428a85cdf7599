"""`cluster drill` with the destinations of `logs.ship`, with backups of files, and with etcd.

No other test runs these drills. It takes about nine minutes, so only `make drill` runs it.
"""

import base64
import json
import re
import subprocess
import threading
from collections import Counter
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

import pytest

from cluster_cli.security.secrets.store import Secrets
from tests.log_endpoints import serving

from .conftest import Stack, place, running
from .support.command import cluster
from .support.data_tier import only_in_drills
from .support.drills import FAULT, drill, kill_drill, meet_the_objectives, remains

pytestmark = only_in_drills

GATEWAY = "10.89.183.1"  # this machine, in the network of the lab
TOPOLOGY = f"""
name: e2e-drills-shipping
provider: podman
network: {{subnet: 10.89.183.0/24}}
nodes: {{a: {{}}, b: {{}}, c: {{}}}}
coordination: {{locks: {{nodes: [a, b, c]}}}}
logs:
  nodes: [b]
  ship:
    search: {{elasticsearch: "https://{GATEWAY}:19200", ca: server.pem, user: cluster, password: search}}
    loki: {{loki: "https://{GATEWAY}:13100", ca: server.pem, tenant: ops, token: loki}}
backup:
  nodes: [b]
  files: {{site: {{nodes: [a, c], paths: [/etc/apt]}}}}
monitoring: {{nodes: [a], interval: 5s}}
"""
SECRET = 'a-"secret"-for-this-test'
LOGINS = {
    "elasticsearch": (19200, "Basic " + base64.b64encode(f"cluster:{SECRET}".encode()).decode()),
    "loki": (13100, f"Bearer {SECRET}"),
}
CERTIFICATE = (
    "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=server "
    f"-addext subjectAltName=IP:{GATEWAY} -keyout server.key -out server.pem"
)


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Return the lab. Its destinations run on this machine, and store their records in the lab's directory."""
    folder = place(tmp_path_factory.mktemp("drills-shipping"))
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(CERTIFICATE.split(), cwd=folder, capture_output=True, check=True)
    for name in ("search", "loki"):
        Secrets.open(folder / "secrets.yml", "e2e-drills-shipping").ensure(name, lambda: SECRET)
    with running(folder, TOPOLOGY, "--no-verify") as found, ExitStack() as servers:
        for kind, (port, login) in LOGINS.items():
            (header := folder / f"{kind}.login").write_text(login)
            server = serving(kind, GATEWAY, port, folder, header, f"{folder}/server.pem", f"{folder}/server.key")
            threading.Thread(target=servers.enter_context(server).serve_forever, daemon=True).start()
            servers.callback(server.shutdown)
        found.settle()
        yield found


def received(path: Path) -> list[int]:
    """Return how many different records of each drill a destination has, in the order of the drills."""
    messages = (json.loads(line)["message"] for line in path.read_text().splitlines())
    found = [match.groups() for message in messages if (match := re.search(r"(drill-\w{8}) (\d+)$", message))]
    assert len(found) == len(set(found))
    return list(Counter(mark for mark, _ in found).values())


def test_the_destinations_really_have_the_records_that_the_drills_report(shop: Stack) -> None:
    done = drill(shop, "logs/shipper", "logs/shipper/login-refused", "--force")
    meet_the_objectives(done)
    rows = done.json["drills"]
    assert "logs/shipper/destinations-unreachable" in {row["drill"] for row in rows}
    for kind in LOGINS:
        counts = received(shop.folder / f"{kind}.json")
        print(kind, counts)
        assert all(has >= row["clients"][0]["requests"] > 0 for has, row in zip(counts, rows, strict=True))


def test_a_drill_fails_if_a_destination_accepts_any_login(shop: Stack) -> None:
    (shop.folder / "loki.login").write_text("")
    [row] = drill(shop, "logs/shipper/login-refused", "--force", "--seconds", "5").json["drills"]
    assert ["did not report `loki" in reason for reason in row["reasons"]] == [True]


def test_a_missing_path_fails_one_backup(shop: Stack) -> None:
    done = drill(shop, "backup/site/path-missing", "--force")
    meet_the_objectives(done)
    assert done.json["drills"][0]["alerts"] == ["FilesFailed"]
    journal = shop.on("b", "journalctl -o cat -u cluster-backup@files:site")
    assert journal.count("/cluster-drill-missing does not exist") >= 2, journal
    assert cluster("backup", "verify", "site", "-C", shop.folder).code == 0


@pytest.mark.parametrize("fault", ["node-killed", "process-frozen"])
def test_etcd_is_healthy_after_a_drill(shop: Stack, fault: str) -> None:
    meet_the_objectives(drill(shop, f"coordination/locks/{fault}", "--node", "c"))


@pytest.mark.parametrize("name", ["logs/shipper/login-refused", "backup/site/path-missing"])
def test_a_killed_drill_is_undone(shop: Stack, name: str) -> None:
    kill_drill(shop, name, "fault", 8, "--force")


def test_the_drills_leave_nothing_behind(shop: Stack) -> None:
    assert not any(remains(shop, node, FAULT) for node in "abc")
    done = cluster("up", shop.folder, "-o", "json")
    assert (done.code, done.json["changed"]) == (0, 0), done
