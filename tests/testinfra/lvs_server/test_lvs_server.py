"""Tests of a real server of LVS. The tests of the role `lvs` send requests to it."""

import units

COLLECT = {
    "service": units.state("cluster-lvs-server"),
    "missing": "python3 -IB /usr/local/lib/cluster/lvs-server missing",
}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_addresses_routes_and_settings_are_in_effect(observed):
    assert (observed["missing"].rc, observed["missing"].stdout) == (0, ""), observed["missing"].stderr
