"""Ranges of node names use the notation of Ansible's inventories."""

import pytest

from cluster_cli.topology.ranges import as_range, expand


@pytest.mark.parametrize(
    ("text", "names"),
    [
        ("web1", ["web1"]),
        ("web[1:3]", ["web1", "web2", "web3"]),
        ("web[08:10].example.com", ["web08.example.com", "web09.example.com", "web10.example.com"]),
        ("db-[a:c]", ["db-a", "db-b", "db-c"]),
        ("n[1:7:3]", ["n1", "n4", "n7"]),
        ("r[1:2]n[1:2]", ["r1n1", "r1n2", "r2n1", "r2n2"]),
    ],
)
def test_a_range_is_expanded_to_names(text: str, names: list[str]) -> None:
    assert expand(text) == names


def test_consecutive_names_are_joined_to_a_range() -> None:
    assert as_range(expand("web[08:12].example.com")) == ["web[08:12].example.com"]
    assert as_range(["web1", "web3", "web4"]) == ["web1", "web3", "web4"]
    assert as_range(["web3", "web4", "web1"]) == ["web3", "web4", "web1"]
    assert as_range(["web1", "web2"]) == ["web1", "web2"]
