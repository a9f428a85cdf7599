"""Tests of the iSCSI target: it listens on each path, demands CHAP, and keeps no write in its cache."""

import units

CONFIG = "/sys/kernel/config/target"
COLLECT = {
    "unit": units.state("rtslib-fb-targetctl"),
    "sockets": "ss --no-header --listening --tcp --numeric sport = 3260",
    "access": f"cd {CONFIG}/iscsi/iqn.*/tpgt_1/attrib && cat authentication generate_node_acls",
    "modes": f"grep -ho 'Mode: [A-Za-z_-]*' {CONFIG}/core/fileio_*/san-*/info",
}


def test_the_target_runs_and_starts_at_boot(observed):
    assert observed["unit"].stdout.split() == ["active", "enabled"]


def test_it_listens_only_on_its_portals(node, observed):
    found = {line.split()[3] for line in observed["sockets"].stdout.splitlines()}
    assert found == {f"{address}:3260" for address in node.vars["san_target_portals"]}


def test_only_listed_initiators_with_a_password_can_log_in(observed):
    assert observed["access"].stdout.split() == ["1", "0"]


def test_a_write_is_acknowledged_only_when_it_is_on_the_disk(node, observed):
    assert observed["modes"].stdout.splitlines() == ["Mode: O_DSYNC"] * len(node.vars["san_target_luns"])
