"""`cluster drill` with the destinations of `logs.ship`, with backups of files, and with etcd.

No other test runs these drills. The module takes about nine minutes, so only `make drill` runs it.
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
from tests.log_endpoints import create_server

from .conftest import Stack, lab_folder, running_lab
from .support.command import cluster
from .support.data_tier import only_in_drills
from .support.drills import FAULT_LEFTOVERS, assert_drills_passed, drill, kill_drill, leftovers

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
CREATE_CERTIFICATE = (
    "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=server "
    f"-addext subjectAltName=IP:{GATEWAY} -keyout server.key -out server.pem"
)


@pytest.fixture(scope="module")
def shop(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    """Return the lab. Its log destinations run on this machine, and store the records in the lab's directory."""
    folder = lab_folder(tmp_path_factory.mktemp("drills-shipping"))
    folder.mkdir(parents=True, exist_ok=True)
    subprocess.run(CREATE_CERTIFICATE.split(), cwd=folder, capture_output=True, check=True)
    for name in ("search", "loki"):
        Secrets.open(folder / "secrets.yml", "e2e-drills-shipping").ensure(name, lambda: SECRET)
    with running_lab(folder, TOPOLOGY, "--no-verify") as stack, ExitStack() as servers:
        for kind, (port, login) in LOGINS.items():
            (header := folder / f"{kind}.login").write_text(login)
            server = create_server(
                kind, GATEWAY, port, folder, header, f"{folder}/server.pem", f"{folder}/server.key"
            )
            threading.Thread(target=servers.enter_context(server).serve_forever, daemon=True).start()
            servers.callback(server.shutdown)
        stack.settle()
        yield stack


def count_records(path: Path) -> list[int]:
    """Return how many distinct records a destination received from each drill, in the order of the drills."""
    messages = (json.loads(line)["message"] for line in path.read_text().splitlines())
    records = [match.groups() for message in messages if (match := re.search(r"(drill-\w{8}) (\d+)$", message))]
    assert len(records) == len(set(records))
    return list(Counter(drill_id for drill_id, _ in records).values())


def test_the_destinations_have_the_records_that_the_drills_report(shop: Stack) -> None:
    done = drill(shop, "logs/shipper", "logs/shipper/login-refused", "--force")
    assert_drills_passed(done)
    rows = done.json["drills"]
    assert "logs/shipper/destinations-unreachable" in {row["drill"] for row in rows}
    for kind in LOGINS:
        counts = count_records(shop.folder / f"{kind}.json")
        print(kind, counts)
        assert all(count >= row["clients"][0]["requests"] > 0 for count, row in zip(counts, rows, strict=True))


def test_a_drill_fails_if_a_destination_accepts_any_login(shop: Stack) -> None:
    (shop.folder / "loki.login").write_text("")
    [row] = drill(shop, "logs/shipper/login-refused", "--force", "--seconds", "5").json["drills"]
    assert ["did not report `loki" in reason for reason in row["reasons"]] == [True]


def test_a_missing_path_fails_one_backup(shop: Stack) -> None:
    done = drill(shop, "backup/site/path-missing", "--force")
    assert_drills_passed(done)
    assert done.json["drills"][0]["alerts"] == ["FilesFailed"]
    journal = shop.on("b", "journalctl -o cat -u cluster-backup@files:site")
    assert journal.count("/cluster-drill-missing does not exist") >= 2, journal
    assert cluster("backup", "verify", "site", "-C", shop.folder).code == 0


def test_etcd_survives_a_frozen_member(shop: Stack) -> None:
    assert_drills_passed(drill(shop, "coordination/locks/process-frozen", "--node", "c"))


@pytest.mark.parametrize("name", ["logs/shipper/login-refused", "backup/site/path-missing"])
def test_a_killed_drill_is_undone(shop: Stack, name: str) -> None:
    kill_drill(shop, name, "fault", 8, "--force")


def test_the_drills_leave_nothing_behind(shop: Stack) -> None:
    assert not any(leftovers(shop, node, FAULT_LEFTOVERS) for node in "abc")
    done = cluster("up", shop.folder, "-o", "json")
    assert (done.code, done.json["changed"]) == (0, 0), done
