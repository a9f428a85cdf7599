"""Ceph under its own clients: lost nodes and disks under writers, S3 clients, foreign disks and node changes."""

import json
import os
import re
import statistics
import uuid
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from itertools import pairwise
from pathlib import Path

import pytest
import yaml

from cluster_cli.security.secrets.store import Secrets
from cluster_node.ceph.keys import new_key
from tests.figures import report, report_outage

from .conftest import Stack, running_lab
from .support.command import Done, cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill

pytestmark = only_in_drills

SECONDS, SUPPORT, DISK = 600, Path(__file__).parent / "support", "/dev/disk/by-id/lab-"
SERVERS, ENDPOINT = ("ceph1", "ceph2", "ceph3"), "https://10.89.160.100:9000"
# The firewall is off, because it would need an emulated processor for `vm`. The conformance example has it.
TOPOLOGY = """\
name: e2e-ceph
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.160.0/24}
networks: {storage: {subnet: 10.89.175.0/24}}
firewall: {enabled: false}
nodes:
  ceph[1:3]:
    disks: {a: {size: 4g}}
    osd_disks: [/dev/disk/by-id/lab-a]
  ceph1: {site: north}
  ceph2: {site: south}
  ceph3: {site: west}
  app: {}
  vm: {kernel: own}
load_balancers:
  edge: {nodes: [ceph1, ceph2], virtual_ips: [{address: 10.89.160.100}]}
shares:
  uploads: {engine: cephfs, mount: {path: /srv/uploads, nodes: [app, vm]}}
slo: {outage: 2m, failed_requests: 100, lost_writes: 0}
ceph:
  monitors: ["ceph[1:3]"]
  managers: [ceph1, ceph2]
  osds: ["ceph[1:3]"]
  metadata_servers: [ceph1, ceph3]
  images:
    data: {size: 256m, mount: {node: vm, path: /srv/data}}
  s3:
    nodes: [ceph1, ceph3]
    through: edge
    accounts:
      shop: {buckets: [pictures, backups]}
"""
DATABASE = f"""\
databases:
  main: {{mode: replication, nodes: [app, ceph1], schemas: [shop]}}
backup:
  nodes: [ceph3, ceph2]
  stores:
    ceph3:
      s3:
        endpoint: {ENDPOINT}
        bucket: backups
        authority: ca.pem
        access_key_id: ceph_s3_access_key.shop
        secret_access_key: ceph_s3_secret_key.shop
"""
PACEMAKER = """\
pacemaker:
  nodes: [vm, vm2]
  quorum_device: app
  token: 20s
  fencing: {ipmi: {}}
  groups:
    site: {filesystem: {rbd: site, directory: /srv/site}}
"""
# Each writer, with its node, its place, and the node that reads its blocks back.
WRITERS = {
    "cephfs-fuse": ("app", "/srv/uploads", "vm"),
    "cephfs-kernel": ("vm", "/srv/uploads", "app"),
    "rbd": ("vm", "/srv/data", "vm"),
    "s3": ("app", "s3://pictures", "app"),
}
WRITER = "env $(cat /root/s3.env) python3 /root/writer.py"


class WithGuests(Stack):
    """A lab in which `on` also reaches the nodes with their own kernel."""

    def on(self, node: str, command: str, seconds: float = 120) -> str:
        if not node.startswith("vm"):
            return super().on(node, command, seconds)
        result = self.lab.exec(node, ["sh", "-c", command], timeout=seconds)
        assert result.returncode == 0, result
        return result.stdout


def put(ceph: Stack, node: str, path: str, text: str) -> None:
    ceph.on(node, f"cat > {path} <<'END OF FILE'\n{text}END OF FILE")


@pytest.fixture(scope="module")
def ceph(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    with running_lab(tmp_path_factory.mktemp("ceph"), TOPOLOGY) as plain:
        stack = WithGuests(plain.folder, plain.first)
        secrets = Secrets.open(stack.workspace.paths.secrets, "e2e-ceph")
        settings = {
            "AWS_ACCESS_KEY_ID": secrets.get("ceph_s3_access_key.shop"),
            "AWS_SECRET_ACCESS_KEY": secrets.get("ceph_s3_secret_key.shop"),
            "AWS_ENDPOINT_URL": ENDPOINT,
            "AWS_CA_BUNDLE": "/root/ca.pem",
            "AWS_EC2_METADATA_DISABLED": "true",
            "AWS_DEFAULT_REGION": "default",
        }
        put(stack, "app", "/root/ca.pem", stack.on("ceph1", "cat /etc/cluster/certificates/ca.pem"))
        for node in ("app", "vm"):
            put(stack, node, "/root/writer.py", (SUPPORT / "storage_writer.py").read_text())
            put(stack, node, "/root/s3.env", "".join(f"{key}={value}\n" for key, value in settings.items()))
        stack.on("app", "apt-get install -y --no-install-recommends python3-boto3 restic", SECONDS)
        yield stack


def run(ceph: Stack, *args: str) -> Done:
    done = cluster(*args, "-C", ceph.folder, "-o", "json", timeout=2 * SECONDS)
    assert done.code == 0, done
    return done


def edit(ceph: Stack, old: str, new: str) -> None:
    path = ceph.folder / "topology.yml"
    assert old in path.read_text()
    path.write_text(path.read_text().replace(old, new))


def ask(ceph: Stack, command: str):
    return json.loads(ceph.on("ceph3", f"ceph {command} --format=json", SECONDS))


def acknowledged(ceph: Stack, name: str) -> str:
    log = ceph.on(WRITERS[name][0], f"cat /root/{name}.log")
    assert "Error" not in log, log[-2000:]
    return log


def wait_for_writes(ceph: Stack) -> None:
    for name in WRITERS:
        goal = acknowledged(ceph, name).count("\n") + 4
        wait_for(f"writes to {name}", lambda it=name, n=goal: acknowledged(ceph, it).count("\n") > n, SECONDS, 2)


def report_stalls(ceph: Stack, event: str, aim: float) -> None:
    for name in WRITERS:
        times = [float(line.split()[1]) for line in acknowledged(ceph, name).splitlines()]
        stall = max(later - earlier for earlier, later in pairwise(times))
        report_outage(f"Ceph, {event} (load {os.getloadavg()[0]:.0f}): longest wait of {name}", stall, aim=aim)


@contextmanager
def writing(ceph: Stack) -> Iterator[None]:
    """Write to CephFS, RBD and S3. Afterwards, Ceph must become healthy by itself, and have each block."""
    ceph.settle(SECONDS)
    mark = uuid.uuid4().hex[:8]
    try:
        for name, (node, place, _) in WRITERS.items():
            command = f"{WRITER} write {place} {name}-{mark} > /root/{name}.log 2>&1"
            ceph.on(node, f": > /root/{name}.log; systemd-run --collect -u writer-{name} sh -c 'exec {command}'")
        wait_for_writes(ceph)
        yield
        wait_for_writes(ceph)
        logs = {name: acknowledged(ceph, name) for name in WRITERS}
    finally:
        for node in ("app", "vm"):
            ceph.on(node, "systemctl stop 'writer-*'", SECONDS)
    ceph.settle(SECONDS)
    assert ask(ceph, "health")["status"] == "HEALTH_OK"
    ceph.on("vm", "echo 3 > /proc/sys/vm/drop_caches")
    for name, (_, place, reader) in WRITERS.items():
        put(ceph, reader, "/root/numbers", "".join(f"{line.split()[0]}\n" for line in logs[name].splitlines()))
        assert ceph.on(reader, f"{WRITER} read {place} {name}-{mark} < /root/numbers", SECONDS).split() == [], name


def assert_copies_are_equal(ceph: Stack) -> None:
    def stamps() -> dict[str, str]:
        return {row["pgid"]: row["last_deep_scrub_stamp"] for row in ask(ceph, "pg ls")["pg_stats"]}

    before = stamps()
    ceph.on("ceph3", "ceph osd deep-scrub all")
    wait_for("Ceph to compare all copies", lambda: not before.items() & stamps().items(), SECONDS, 5)
    assert [row["pgid"] for row in ask(ceph, "pg ls")["pg_stats"] if "inconsistent" in row["state"]] == []


def test_the_copies_are_at_different_sites_and_on_the_storage_network(ceph: Stack) -> None:
    rule = ask(ceph, "osd crush rule dump one-per-site")
    assert rule["steps"][1]["type"] == "zone"
    osd_map = ask(ceph, "osd dump")
    assert {(row["crush_rule"], row["size"], row["min_size"]) for row in osd_map["pools"]} == {
        (rule["rule_id"], 3, 2)
    }
    assert {*re.findall(r'"addr": "(10\.89\.\d+)', json.dumps(osd_map["osds"]))} == {"10.89.175"}


def test_a_node_loses_power(ceph: Stack) -> None:
    with writing(ceph):
        ceph.lab.kill("ceph1")  # it has the leading monitor, the virtual IP and one of each daemon
        try:
            wait_for_writes(ceph)
            report_stalls(ceph, "a node loses power", aim=15)
            assert "Ceph: 1 osds down" in ceph.status()["problems"]
        finally:
            ceph.lab.start("ceph1")


def test_a_node_is_cut_off(ceph: Stack) -> None:
    with writing(ceph):
        ceph.lab.set_link("ceph3", up=False)
        try:
            wait_for_writes(ceph)
            report_stalls(ceph, "a node is cut off", aim=15)
        finally:
            ceph.lab.set_link("ceph3", up=True)


def test_a_disk_is_lost_and_replaced(ceph: Stack) -> None:
    with writing(ceph):
        ceph.on("ceph2", "rm /var/lib/cluster-disks/a; systemctl kill -s KILL cluster-ceph-osd@lab-a")
        wait_for("the advice", lambda: "cluster disk replace" in " ".join(ceph.status()["problems"]), SECONDS, 2)
        run(ceph, "disk", "replace", "ceph2", f"{DISK}a", f"{DISK}b")
    osds = ceph.status()["ceph"]["osds"]
    assert sorted((row["node"], row["disk"][-1]) for row in osds) == [
        ("ceph1", "a"),
        ("ceph2", "b"),
        ("ceph3", "a"),
    ]
    assert_copies_are_equal(ceph)


def test_a_second_run_changes_nothing(ceph: Stack) -> None:
    ceph.settle(SECONDS)
    run(ceph, "plan", "--full")
    assert run(ceph, "up", "--full", "--no-verify").json["changed"] == 0


def test_a_disk_with_data_is_erased_only_with_consent_and_never_when_it_leaves(ceph: Stack) -> None:
    file, other = "/var/lib/cluster-disks/used", f"--fsid {uuid.uuid4()} --osd-data $(mktemp -d) --no-mon-config"
    makers = {
        "ext4": f"mkfs.ext4 -q {file}",
        "gpt": f"sgdisk -n 1 {file}",
        "ceph_bluestore": f"ceph-osd --mkfs -i 0 -c /dev/null {other} --bluestore-block-path {file}",
    }
    digest = f"head -c 64M {file} | sha256sum"
    for kind, command in makers.items():
        ceph.on("ceph3", f"rm -f {file}; truncate -s 4G {file} && {command}", SECONDS)
        before = ceph.on("ceph3", digest)
        refused = cluster("disk", "add", "ceph3", f"{DISK}used", "--yes", "-C", ceph.folder, timeout=SECONDS)
        assert (refused.code, kind in refused.err) == (6, True), refused
        assert ceph.on("ceph3", digest) == before
    assert "ceph_bluestore on it" in cluster("plan", ceph.folder, "--only", "ceph", timeout=SECONDS).out
    run(ceph, "disk", "add", "ceph3", f"{DISK}used", "--erase")
    assert len(ceph.status()["ceph"]["osds"]) == 4
    run(ceph, "disk", "remove", "ceph3", f"{DISK}used")
    assert len(ceph.status()["ceph"]["osds"]) == 3
    assert "ceph_bluestore" in ceph.on("ceph3", f"wipefs {file}")


def test_only_options_that_are_read_at_the_start_restart_daemons(ceph: Stack) -> None:
    def starts(unit: str) -> set[str]:
        return {ceph.on(node, f"systemctl show -p InvocationID {unit}") for node in SERVERS}

    monitors, osds = starts("cluster-ceph-mon"), starts("cluster-ceph-osds")
    edit(ceph, "\nceph:\n", "\nceph:\n  settings: {osd: {osd_scrub_begin_hour: 1}}\n")
    edit(ceph, "size: 256m", "size: 512m")
    run(ceph, "up", "--no-verify")
    assert (starts("cluster-ceph-mon"), starts("cluster-ceph-osds")) == (monitors, osds)
    assert int(ceph.on("vm", "findmnt -bno SIZE /srv/data")) > 400e6
    with writing(ceph):
        edit(ceph, "osd_scrub_begin_hour: 1", "osd_op_num_shards: 2")
        run(ceph, "up", "--no-verify")
    assert (starts("cluster-ceph-mon"), starts("cluster-ceph-osds") & osds) == (monitors, set())
    assert "osd_scrub_begin_hour" not in json.dumps(ask(ceph, "config dump"))


def test_mounts_return_after_a_reboot(ceph: Stack) -> None:
    ceph.on("vm", "echo kept | dd of=/srv/data/kept conv=fsync; echo shared | dd of=/srv/uploads/kept conv=fsync")
    for node in ("vm", "app"):
        ceph.lab.kill(node)
        ceph.lab.start(node)
    ceph.settle(SECONDS)
    assert ceph.on("vm", "cat /srv/data/kept") + ceph.on("app", "cat /srv/uploads/kept") == "kept\nshared\n"


def test_restic_uses_the_gateway(ceph: Stack) -> None:
    repository = f"s3:{ENDPOINT}/pictures/restic-{uuid.uuid4().hex}"
    restic = f"env $(cat /root/s3.env) RESTIC_PASSWORD=test restic --cacert /root/ca.pem -r {repository}"
    ceph.on("app", "head -c 40M /dev/urandom > /root/big")  # large enough for an upload in parts
    ceph.on("app", f"{restic} init && {restic} backup /root/big && {restic} check --read-data", SECONDS)
    ceph.on("app", f"{restic} --no-cache dump latest /root/big | cmp - /root/big", SECONDS)


def test_a_database_is_restored_from_the_gateway(ceph: Stack) -> None:
    (ceph.folder / "ca.pem").write_text(ceph.on("app", "cat /root/ca.pem"))
    if "databases" not in ceph.workspace.topology.model_fields_set:
        edit(ceph, "\nceph:\n", f"\n{DATABASE}ceph:\n")
    run(ceph, "up", "--no-verify")
    wait_for("the first backup", lambda: "full:main" not in ceph.on("ceph3", "systemctl list-jobs"), SECONDS, 2)
    ceph.on("app", "mariadb -e 'CREATE OR REPLACE TABLE shop.orders (id INT PRIMARY KEY) SELECT 42 AS id'")
    backup = run(ceph, "backup", "run", "main", "--full").json["runs"][0]["result"]["id"]
    assert "e2e-ceph/ceph3/data/" in ceph.on("ceph1", "radosgw-admin bucket list --bucket=backups")
    ceph.on("app", "mariadb -e 'DROP TABLE shop.orders'")
    run(ceph, "restore", "main", "--backup", backup, "--to", "cluster", "--yes")
    assert ceph.on("app", "mariadb -BNe 'SELECT id FROM shop.orders'") == "42\n"


def test_a_drill_measures_all_three_clients(ceph: Stack) -> None:
    ceph.settle(SECONDS)
    done = drill(ceph, "ceph/disks/disk-hangs", "--force")
    assert_drills_passed(done)
    assert {"share uploads", "image data", "s3 objects"} <= {
        row["name"] for row in done.json["drills"][0]["clients"]
    }


def test_pacemaker_moves_an_image_with_its_files(ceph: Stack) -> None:
    if not ceph.workspace.topology.pacemaker:
        edit(ceph, "  vm: {kernel: own}\n", "  vm: {kernel: own}\n  vm2: {kernel: own}\n")
        edit(ceph, "  images:\n", "  images:\n    site: {size: 128m}\n")
        edit(ceph, "\nceph:\n", f"\n{PACEMAKER}ceph:\n")
    run(ceph, "up", "--no-verify")
    ceph.settle(SECONDS)
    [first] = [node for node in ("vm", "vm2") if ceph.on(node, "findmnt /srv/site; true")]
    ceph.on(first, "echo moved > /srv/site/page")
    run(ceph, "switchover", "site")
    assert ceph.on({"vm": "vm2", "vm2": "vm"}[first], "cat /srv/site/page") == "moved\n"
    assert "site" not in ceph.on(first, "ls /dev/rbd/rbd; true")


def test_a_node_is_added_and_another_is_removed_after_its_data_has_moved(ceph: Stack) -> None:
    with writing(ceph):
        if "ceph4" not in ceph.workspace.topology.nodes:
            run(ceph, "node", "add", "ceph4", "--like", "ceph2")
        run(ceph, "node", "remove", "ceph2", "--yes")
    state = ceph.status()["ceph"]
    assert sorted(row["node"] for row in state["osds"]) == ["ceph1", "ceph3", "ceph4"]
    assert sorted(row["name"] for row in ask(ceph, "mon dump")["mons"]) == ["ceph1", "ceph3", "ceph4"]


def test_writes_are_as_fast_as_with_a_minimal_configuration(ceph: Stack) -> None:
    ceph.settle(SECONDS)
    hosts = [ceph.workspace.host(node) for node in ceph.workspace.topology.ceph.osds]
    arguments = f"{uuid.uuid4()} {new_key()} " + " ".join(host.addresses["storage"] for host in hosts)
    variants = {"cluster": "", "hand": "CEPH_CONF=/var/tmp/hand/ceph.conf"}

    def set_up(index: int) -> None:
        put(ceph, hosts[index].name, "/root/hand.sh", (SUPPORT / "ceph_by_hand.sh").read_text())
        ceph.on(hosts[index].name, f"sh /root/hand.sh {index} {arguments}", SECONDS)

    def rate(prefix: str, size: int) -> float:
        output = ceph.on("ceph3", f"{prefix} rados -p bench bench 5 write -b {size} -t 16", SECONDS)
        return float(re.findall(r"Bandwidth \(MB/sec\): +([\d.]+)", output)[0])

    try:
        with ThreadPoolExecutor() as pool:
            list(pool.map(set_up, range(3)))
        for prefix in variants.values():
            create = f"{prefix} ceph osd pool create bench 32 --autoscale-mode=off"
            ceph.on("ceph3", f"{create} && {prefix} ceph osd pool application enable bench rados", SECONDS)
            rate(prefix, 4096)  # waits for the placement groups
        for size in (4 << 20, 4096):
            ratios = [rate(variants["cluster"], size) / rate(variants["hand"], size) for _ in range(5)]
            name = f"rados bench, writes of {size} bytes (load {os.getloadavg()[0]:.0f}), against Ceph by hand"
            report(name, 100 * statistics.median(ratios), "%")
            print(ratios)
            assert min(ratios) > 0
    finally:
        for host in hosts:
            ceph.on(host.name, "systemctl stop 'hand-*'; rm -rf /var/tmp/hand", SECONDS)


def test_down_on_existing_machines_unmounts_and_erases_no_disk(ceph: Stack, tmp_path: Path) -> None:
    workspace = ceph.workspace
    topology = yaml.safe_load((ceph.folder / "topology.yml").read_text())
    topology |= {"name": "ceph-machines", "provider": "existing", "lab": {}, "system": {"release": "trixie"}}
    topology["ssh"] = {"key": workspace.host("app").vars["ansible_ssh_private_key_file"]}
    topology["nodes"] = {
        host.name: {
            "address": host.address,
            "addresses": {"storage": host.addresses["storage"]},
            "osd_disks": list(workspace.topology.nodes[host.name].osd_disks),
        }
        for host in workspace.inventory.hosts
    }
    topology.pop("pacemaker", None)  # its controllers exist only in a lab
    (tmp_path / "ca.pem").write_text(ceph.on("app", "cat /root/ca.pem"))  # for the backups in the gateway
    (tmp_path / "topology.yml").write_text(yaml.safe_dump(topology))
    stored, label = workspace.topology.ceph.osds, "head -c 4096 /var/lib/cluster-disks/a | sha256sum"
    before = [ceph.on(node, label) for node in stored]
    ceph.on("app", "apt-get purge -y python3-botocore", SECONDS)  # it needs packages that `down` removes
    done = cluster("down", tmp_path, "--yes", timeout=2 * SECONDS)
    assert done.code == 0, done
    assert [ceph.on(node, label) for node in stored] == before
    assert ceph.on("ceph1", "pgrep 'ceph-|radosgw'; test -s /var/lib/cluster-ceph/mon/store.db/CURRENT") == ""
    assert [ceph.on(node, "grep /srv/ /proc/mounts; true") for node in ("app", "vm")] == ["", ""]
