"""Time servers keep their machines' sources unless the topology names others, and so do zone and locale."""

import pytest

from cluster_cli.contract.connection import NO_PATHS
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.services.ntp import no_upstream_warning, ntp_vars

MACHINES = "name: s\nprovider: existing\nnetwork: {subnet: 192.0.2.0/24}\nnodes: {a: {address: 192.0.2.1}}\n"
LAB = "name: s\nprovider: podman\nnodes: {a: {kernel: own}}\n"
BUNDLE = "system: {release: trixie, bundle: software.tar}\n"


@pytest.mark.parametrize(
    ("text", "keeps", "warned"),
    [
        (MACHINES + "time: {servers: [a]}\n", True, False),
        (MACHINES + BUNDLE + "time: {servers: [a]}\n", True, True),
        (MACHINES + BUNDLE + "time: {servers: [a], upstream: [192.0.2.9]}\n", False, False),
        (MACHINES + "time: {servers: [a], upstream: []}\n", False, False),
        (LAB + "time: {servers: [a]}\n", False, False),
    ],
    ids=["default", "closed site", "with an upstream", "without a source", "lab"],
)
def test_whether_a_time_server_keeps_its_sources(text: str, keeps: bool, warned: bool) -> None:
    topology = parse(text)
    assert (ntp_vars(topology, "a")["ntp_own_sources"], bool(no_upstream_warning(topology))) == (keeps, warned)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        (MACHINES, ("", "")),
        (MACHINES + "system: {timezone: Asia/Tokyo}\n", ("Asia/Tokyo", "")),
        (LAB, ("Etc/UTC", "C.UTF-8")),
    ],
)
def test_only_created_nodes_get_a_zone_and_a_locale_by_default(text: str, expected: tuple[str, str]) -> None:
    variables = render(parse(text), NO_PATHS).host("a").vars
    assert (variables["base_timezone"], variables["base_locale"]) == expected
