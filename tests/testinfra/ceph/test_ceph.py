"""Tests of Ceph: the daemons work, the traffic is encrypted, and a client can write and read."""

import json
import time

import filesystems
import pytest
import sandbox
import units

from cluster_node.ceph.tools import CHECK_ACCOUNT, CHECK_BUCKET, COMMAND, GATEWAY_PORT, SECRETS, disk_unit, unit

DAEMONS = ("mon", "mgr", "osd", "mds", "rgw")
CONFINED = ("mon", "mgr", "mds", "rgw")
S3_CHECK = f"""
import json, sys
sys.path.insert(0, "/usr/local/lib/cluster/ceph")
from cluster_node.ceph.s3 import Client
address, path = sys.argv[1], "/{CHECK_BUCKET}/verify-" + sys.argv[1]
client = Client(address, {GATEWAY_PORT}, *json.load(open("{SECRETS}"))["s3"]["{CHECK_ACCOUNT}"])
client.demand("PUT", path, b"intact")
print(client.demand("GET", path).decode(), Client(address, {GATEWAY_PORT}).request("GET", path)[0])
client.demand("DELETE", path)
"""

COLLECT = {
    **{daemon: units.state(unit(daemon)) for daemon in DAEMONS},
    **{f"{daemon} sandbox": sandbox.question(unit(daemon)) for daemon in CONFINED},
}


def only_with(node, daemon):
    if daemon not in node.vars["ceph_daemons"]:
        pytest.skip(f"the node runs no {daemon}")


def test_daemons_run_confined_and_start_at_boot(node, observed):
    for daemon in node.vars["ceph_daemons"]:
        assert observed[daemon].stdout.split() == ["active", "enabled"], daemon
        if daemon in CONFINED:
            sandbox.check_exposure(observed[f"{daemon} sandbox"], 2.5)


def test_daemons_are_members_of_the_cluster(node, host):
    checks = [f"sudo {COMMAND} healthy {daemon}" for daemon in node.vars["ceph_daemons"]]
    checks += [f"systemctl is-active {disk_unit(disk)}" for disk in node.vars["ceph_disks"]]
    result = host.run(" && ".join(checks or ["true"]))
    assert result.rc == 0, result.stderr


def test_all_data_can_be_used_and_the_manager_has_its_modules(node, host):
    only_with(node, "mon")
    deadline = time.monotonic() + 60  # the first object that the gateway stores creates a pool
    while True:
        state = json.loads(host.check_output("sudo timeout 60 ceph status --format=json"))
        inactive = [row for row in state["pgmap"]["pgs_by_state"] if "active" not in row["state_name"].split("+")]
        if not inactive or time.monotonic() > deadline:
            break
        time.sleep(2)
    assert inactive == []
    assert [code for code in state["health"]["checks"] if code.startswith(("MGR_MODULE", "AUTH_"))] == []
    assert state["health"]["status"] != "HEALTH_ERR", state["health"]["checks"]


def test_a_client_without_encryption_is_refused(node, host):
    only_with(node, "mon")
    monitor = f"--mon-host '[v2:{node.vars['ceph_address']}:3300]'"
    result = host.run(f"sudo timeout 60 rados {monitor} --ms-mon-client-mode crc --client-mount-timeout 5 lspools")
    assert result.rc not in (0, 124), result.stdout


def test_the_gateway_returns_an_object_only_to_its_owner(node, host):
    only_with(node, "rgw")
    result = host.run("sudo python3 -IBc %s %s", S3_CHECK, node.vars["ceph_gateway"])
    assert result.stdout.split() == ["intact", "403"], result.stderr[-2000:]


def test_a_client_has_only_its_own_key(node, host):
    if not node.vars["ceph_is_client"]:
        pytest.skip("the node mounts nothing")
    client = f"sudo timeout 60 ceph --id node-{node.name}"
    assert host.run(f"{client} fsid && ! {client} auth ls").rc == 0
    assert node.vars["ceph_daemons"] or not host.file("/etc/ceph/ceph.client.admin.keyring").exists


def test_images_are_mounted_and_accept_writes(node, host):
    for row in (row for row in node.vars["ceph_images"] if "directory" in row):
        filesystems.assert_mounted(host, row)
        filesystems.assert_units_depend(host, row)
