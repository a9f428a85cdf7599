"""Tests of a node's disks: each is mounted, also after a reboot, and its services depend on it."""

import filesystems


def test_each_file_system_is_mounted_and_returns_after_a_reboot(node, host):
    for row in node.vars["mounts_filesystems"]:
        filesystems.assert_mounted(host, row)


def test_the_services_do_not_start_without_their_file_system(node, host):
    for row in node.vars["mounts_filesystems"]:
        filesystems.assert_units_depend(host, row)
