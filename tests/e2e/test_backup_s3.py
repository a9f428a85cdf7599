"""Backups in an S3 store: restores, and how errors of the store are reported.

The last test destroys the cluster, and recovers it from the bucket. The keys come from the recovery sheet, which
`cluster backup keys --print` writes.

`make drill` runs this module.
"""

import os
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from pathlib import Path
from tempfile import NamedTemporaryFile

import pytest

from .conftest import Stack, lab_folder, running_lab
from .support.backup_lab import CREATE_SITE, DIGESTS, Backups
from .support.backup_lost import check_rebuild
from .support.backup_points import check_random_restores
from .support.backup_shop import Shop
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill
from .support.object_store import BUCKET, ENDPOINT, ObjectStore, running_store

TOPOLOGY = f"""
name: e2e-s3
provider: podman
network: {{subnet: 10.89.140.0/24}}
nodes:
  db1: {{}}
  db2: {{}}
  bak1: {{}}
databases:
  main:
    mode: replication
    nodes: [db1, db2]
    schemas: [shop]
    accounts: {{shop: {{schemas: [shop], rights: owner}}}}
    settings: {{innodb_buffer_pool_size: 64M, performance_schema: "OFF"}}
backup:
  nodes: [bak1]
  store:
    s3:
      endpoint: {ENDPOINT}
      bucket: {BUCKET}
      authority: store.pem
      access_key_id: s3_key_id
      secret_access_key: s3_key
  schedule: {{binlogs: 10s, jitter: 0s}}
  files:
    site: {{nodes: [db1, db2], paths: [/srv/site]}}
"""
REPOSITORY = f"s3:{ENDPOINT}/{BUCKET}/e2e-s3/bak1"
RESTORE_POINTS, TIMEOUT, LONG_TIMEOUT = 3, 300, 1200
RANDOM_ROWS = "SELECT RPAD(SHA2(RAND(), 512), 1200, SHA2(RAND(), 512)) FROM seq_1_to_40000"
Fault = Callable[["Site"], AbstractContextManager[None]]

pytestmark = only_in_drills


class Site:
    """A cluster with backups, and the S3 store that receives them."""

    def __init__(self, backups: Backups, store: ObjectStore) -> None:
        self.backups, self.store = backups, store

    @contextmanager
    def wrong_key(self) -> Iterator[None]:
        """Store a wrong secret key, and check that `up` reports it. Restore the correct key after the block."""
        folder = self.backups.stack.folder
        set_secret(folder, "s3_key", self.store.secret[::-1])
        done = cluster("up", folder, "--only", "backup", timeout=600)
        assert done.code == 1, done
        assert "the secret access key does not belong to the access key id" in done.err
        try:
            yield
        finally:
            set_secret(folder, "s3_key", self.store.secret)
            done = cluster("up", folder, "--only", "backup", timeout=600)
        assert done.code == 0, done


FAULTS: dict[str, tuple[Fault, str]] = {
    "a wrong secret key": (Site.wrong_key, "the secret access key does not belong to the access key id"),
    "the store is stopped": (lambda site: site.store.stopped(), "it does not answer (Connection refused)"),
    "the store hangs": (lambda site: site.store.frozen(), "it does not answer within 20 s"),
    "the bucket is gone": (
        lambda site: site.store.data_hidden("*"),
        f"there is no bucket {BUCKET}: create it first",
    ),
    "the bucket is empty": (
        lambda site: site.store.data_hidden("objects"),
        "there is no repository",
    ),
}


@pytest.fixture(scope="module")
def store(tmp_path_factory: pytest.TempPathFactory) -> Iterator[ObjectStore]:
    with running_store(tmp_path_factory.mktemp("store")) as server:
        yield server


@pytest.fixture(scope="module")
def lab(store: ObjectStore, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    folder = lab_folder(tmp_path_factory.mktemp("s3"))
    if not (folder / "secrets.yml").exists():
        add_access_key(folder, store)
    with running_lab(folder, TOPOLOGY) as stack:
        yield stack


@pytest.fixture(scope="module")
def site(lab: Stack, store: ObjectStore) -> Site:
    return Site(Backups(lab, store=REPOSITORY), store)


@pytest.fixture(scope="module")
def shop(lab: Stack, tmp_path_factory: pytest.TempPathFactory) -> Shop:
    return Shop(lab, tmp_path_factory.mktemp("shop"), ("db1", "db2"))


def add_access_key(folder: Path, store: ObjectStore) -> None:
    """Add the access key to a new cluster's secrets, by following the error messages of `up` and `validate`."""
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "topology.yml").write_text(TOPOLOGY)
    (folder / "store.pem").write_text(store.authority)
    for command, missing in (("up", "s3_key_id"), ("validate", "s3_key")):
        done = cluster(command, folder)
        assert done.code == 2, done
        assert f"there is no secret {missing} (run `cluster secrets set {missing}`)" in done.err, done
        set_secret(folder, missing, store.key_id if missing == "s3_key_id" else store.secret)
    assert cluster("validate", folder).code == 0


def set_secret(folder: Path, name: str, value: str) -> None:
    with NamedTemporaryFile("w", buffering=1) as file:
        file.write(f"{value}\n")
        done = cluster("secrets", "set", name, "--file", file.name, "-C", folder)
    assert done.code == 0, done


def test_backups_are_stored_in_the_bucket(shop: Shop, site: Site) -> None:
    """Points in time between backups are restored exactly, and the backup node has no local repository."""
    backups = site.backups
    check_random_restores(shop, backups, RESTORE_POINTS)
    backups.wait_for_binlogs(time.time())
    kinds = [backup["kind"] for backup in backups.all()]
    assert {"full", "incremental", "binlogs"} <= set(kinds), kinds
    for name in ("main", "cluster"):
        backups.cli("backup", "verify", name)
    assert site.store.count_objects() > len(kinds)
    assert backups.stack.on("bak1", "ls -A /srv") == ""
    backups.stack.settle(TIMEOUT)


@pytest.mark.parametrize(
    ("fault", "error"),
    [
        ("key-wrong", "access key"),
        ("untrusted", "its certificate is not trusted"),
        ("unreachable", "it does not answer"),
        ("missing", "there is no bucket cluster-drill-missing"),
        ("empty", "but one existed: was it removed?"),
    ],
)
def test_the_bucket_drills_pass(lab: Stack, site: Site, fault: str, error: str) -> None:
    """`cluster drill` simulates each fault of the bucket, and the backup job logs the matching error.

    Each case takes about a minute.
    """
    wait_for("a full backup", lambda: site.backups.ids("full"), TIMEOUT, every=1)
    since = int(time.time())
    assert_drills_passed(drill(lab, f"backup/main/bucket-{fault}"))
    assert error in lab.on("bak1", f"journalctl -o cat --since @{since} -u cluster-backup@incremental:main")


def test_a_drill_restores_deleted_rows_from_the_bucket(lab: Stack) -> None:
    assert_drills_passed(drill(lab, "backup/main/rows-deleted", "--force"))


@pytest.mark.parametrize("what", FAULTS)
def test_errors_of_the_store_are_reported(shop: Shop, site: Site, what: str) -> None:
    """The run and `cluster status` report the error, no failed backup is listed, and the next run succeeds."""
    fault, message = FAULTS[what]
    backups, before = site.backups, site.backups.ids("full", "incremental")
    with fault(site):
        shop.execute(f"CREATE TABLE {what.replace(' ', '_')} (id INT PRIMARY KEY)")
        done = backups.cli("backup", "run", "main", "--full", "-o", "json", code=1)
        print(f"{what}, reported after {done.seconds:.0f} s: {done.json['error']['why']}")
        assert message in done.json["error"]["why"], done
        status = backups.stack.status()
        assert any(message in problem for problem in status["problems"]), status["problems"]
    check_backups_resume(backups, before)


def test_a_store_failure_during_a_backup_is_reported(shop: Shop, site: Site) -> None:
    """The store fails during a backup. restic retries for a while, and then the run fails."""
    backups, before = site.backups, site.backups.ids("full", "incremental")
    shop.execute("CREATE TABLE noise (id INT PRIMARY KEY AUTO_INCREMENT, v VARCHAR(1200))")
    shop.execute(f"INSERT INTO noise (v) {RANDOM_ROWS}")
    with backups.timers_stopped(), backups.rate_limited(4):
        count = site.store.count_objects()
        backups.stack.on("bak1", "systemctl start --no-block cluster-backup@full:main")
        wait_for(
            "the backup to write a lock and a pack file to the S3 store",
            lambda: site.store.count_objects() >= count + 2,
            TIMEOUT,
        )
        with site.store.stopped():
            elapsed = wait_for(
                "the backup to fail while the S3 store is stopped",
                lambda: backups.state()["copies"].get("bad"),
                LONG_TIMEOUT,
            )
            reason = backups.state()["copies"]["bad"]["why"]
            print(f"the store fails, reported after {elapsed:.0f} s: {reason}")
            assert "the S3 store does not answer" in reason, reason
    check_backups_resume(backups, before)
    backups.cli("backup", "verify", "main")


def check_backups_resume(backups: Backups, before: list[str]) -> None:
    """Check that no failed backup is listed, the next run succeeds, and all later changes are fetched."""
    listed = backups.ids("full", "incremental")
    assert set(listed) <= set(before), "an incomplete backup is listed"
    assert backups.run("--full")["id"] in backups.ids("full")
    backups.wait_for_binlogs(time.time())
    backups.stack.settle(TIMEOUT)


def test_the_access_key_is_never_logged(site: Site) -> None:
    journal = site.backups.stack.on("bak1", "journalctl --no-pager -o cat")
    assert "cluster-backup" in journal
    assert site.store.secret not in journal
    files = [path for path in Path(os.environ["XDG_STATE_HOME"]).rglob("*") if path.is_file()]
    assert files
    assert not [path for path in files if site.store.secret.encode() in path.read_bytes()]


@pytest.mark.parametrize("fault", [ObjectStore.stopped, ObjectStore.frozen])
def test_an_unreachable_bucket_is_reported_before_a_recovery(
    site: Site, tmp_path: Path, fault: Callable[[ObjectStore], AbstractContextManager[None]]
) -> None:
    sheet, folder = tmp_path / "sheet", tmp_path / "new"
    site.backups.cli("backup", "keys", "--print", "--write", str(sheet))
    with fault(site.store):
        done = cluster("up", folder, "--restore-from", REPOSITORY, "--recovery-sheet", sheet)
    print(f"reported after {done.seconds:.0f} s: {done.err}")
    assert done.code == 1, done
    assert "check that the store exists and is reachable from here" in done.err
    assert not folder.exists()


def test_a_lost_cluster_is_recovered(
    shop: Shop, site: Site, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """All backed-up rows and files are restored from the bucket, and the cluster has the same keys as before."""
    stack = site.backups.stack
    digests = {node: stack.on(node, CREATE_SITE).strip() for node in shop.nodes}
    site.backups.cli("backup", "run", "site")
    check_rebuild(shop, site.backups, tmp_path, monkeypatch)
    assert {node: stack.on(node, DIGESTS).strip() for node in digests} == digests
    assert stack.on("bak1", "ls -A /var/lib/cluster-backup/waiting; ls -A /srv") == ""
