"""The user gets a warning if the cluster's time servers have no external time source."""

import pytest

from cluster_cli.render.load import parse
from cluster_cli.services.ntp import no_upstream_warning

MACHINES = "name: s\nprovider: existing\nnetwork: {subnet: 192.0.2.0/24}\nnodes: {a: {address: 192.0.2.1}}\n"
LAB = "name: s\nprovider: podman\nnodes: {a: {}}\n"


@pytest.mark.parametrize(
    ("text", "warned"),
    [
        (MACHINES + "time: {servers: [a]}\n", True),
        (MACHINES + "time: {servers: [a], upstream: [192.0.2.9]}\n", False),
        (MACHINES, False),  # each machine keeps its own time service
        (LAB + "time: {servers: [a]}\n", False),
    ],
    ids=["alone", "with an upstream", "without the section", "lab"],
)
def test_machines_without_an_external_time_source_are_reported(text: str, warned: bool) -> None:
    assert bool(no_upstream_warning(parse(text))) == warned
