"""Tests of a node's LUNs: every path works, the sessions are authenticated, and the file systems accept writes."""

import json

import filesystems
import units

COLLECT = {
    "paths": "python3 -IB /usr/local/lib/cluster/san paths",
    "maps": "dmsetup table --target multipath",
    "users": "grep -lx cluster /sys/class/iscsi_session/*/ifacename | sed s/ifacename$/username/ | xargs cat",
    "unit": units.state("cluster-san"),
}


def test_every_path_to_every_lun_works(node, observed):
    expected = {lun["name"]: sorted(node.vars["san_portals"]) for lun in node.vars["san_luns"]}
    assert json.loads(observed["paths"].stdout or "{}") == expected, observed["paths"].stderr


def test_requests_wait_while_no_path_works(node, observed):
    tables = dict(line.partition(": ")[::2] for line in observed["maps"].stdout.splitlines())
    for lun in node.vars["san_luns"]:
        assert ("queue_if_no_path" in tables[f"san-{lun['name']}"]) == lun["queues"], lun["name"]


def test_the_node_has_logged_in_with_chap_and_does_so_at_boot(node, observed):
    assert {*observed["users"].stdout.split()} == {node.vars["san_chap"]["user"]}
    assert observed["unit"].stdout.split() == ["active", "enabled"]


def test_each_file_system_is_mounted_and_its_services_depend_on_it(node, host):
    for row in (row for row in node.vars["san_filesystems"] if "directory" in row):
        filesystems.assert_mounted(host, row)
        filesystems.assert_units_depend(host, row)
