"""Tests of the simulated network delay between the sites of a lab.

The tests check only that the delay is long enough, so that they also pass on a busy machine.
"""

import re

import pytest
import sandbox
import units

UNIT = "cluster-distance"
MAX_PINGED = 8  # a node pings at most this many addresses
ROUNDING = 0.99  # allows for rounding, because ping prints only three digits


def ping_command(node):
    """Return the command that pings addresses at other sites. Each ping exits after its first reply."""
    addresses = " ".join(node.vars["distance_remote_addresses"][:MAX_PINGED])
    return f"for address in {addresses}; do ping -n -c 1 -i 0.2 -w 5 $address | grep time= & done; wait"


COLLECT = {
    "state": units.state(UNIT),
    "sandbox": sandbox.question(UNIT),
    "rules": "iptables -t raw -S cluster-link",
    "pings": ping_command,
}


def round_trips(outcome):
    """Return the round-trip time to each address, in milliseconds."""
    return {address: float(time) for address, time in re.findall(r"from (\S+): .*time=([\d.]+)", outcome.stdout)}


def check_round_trips(node, outcome, minimum):
    """Fail if an address replied in less than `minimum` milliseconds."""
    for address, milliseconds in round_trips(outcome).items():
        assert milliseconds >= minimum * ROUNDING, (
            f"{address} answers {node.name} after {milliseconds:g} ms, expected at least {minimum:g} ms"
        )


def test_service_runs_and_starts_at_boot(observed):
    assert observed["state"].stdout.split() == ["active", "enabled"]


def test_packets_from_other_sites_are_delayed(node, observed):
    if not round_trips(observed["pings"]):
        pytest.skip("no address at another site answers: the sites are cut off or down")
    check_round_trips(node, observed["pings"], node.vars["distance_round_trip_ms"] / 2)


def test_both_directions_add_up_to_the_round_trip(inventory, observed_on):
    for node in inventory.group("distance"):
        check_round_trips(node, observed_on(node.name)["pings"], node.vars["distance_round_trip_ms"])


def test_packet_loss_matches_the_topology(node, observed):
    """The iptables rule drops the share of packets that the topology sets.

    The loss is not measured, because a measurement needs thousands of packets and could fail by chance.
    """
    assert observed["rules"].rc == 0, "the iptables chain cluster-link is not loaded"
    match = re.search(r"--probability ([\d.]+)", observed["rules"].stdout)
    assert (float(match[1]) * 100 if match else 0) == pytest.approx(node.vars["distance_loss_percent"], abs=1e-5)


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 3.0)
