"""Network partitions (cuts) between the sites of a lab."""

from collections.abc import Mapping, Sequence
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.containers.command import ProcessResult
from cluster_cli.providers.containers.cuts import RULES_FILE, current_cuts, dropped_addresses, nft_script, set_cuts
from cluster_cli.render.load import parse

TOPOLOGY = parse("""
name: s
provider: podman
network: {subnet: 192.0.2.0/24}
nodes:
  e: {address: 192.0.2.11, site: east}
  w: {address: 192.0.2.12, site: west}
  n: {address: 192.0.2.13, site: north}
  witness: {address: 192.0.2.14}
""")
NO_TABLE = "table inet cluster_cut\ndelete table inet cluster_cut\n"


class FakeLab:
    """A lab whose nodes store firewall rules. Only running nodes load the rules."""

    def __init__(self, error: str = "", **states: str) -> None:
        self.error, self.node_states = error, dict.fromkeys(TOPOLOGY.nodes, "running") | states
        self.stored: dict[str, str] = {}
        self.loaded: dict[str, str] = {}

    def states(self) -> dict[str, str]:
        return self.node_states

    def copy_to(self, node: str, files: Mapping[str, str], **_: object) -> None:
        self.stored[node] = files[RULES_FILE]

    def exec(self, node: str, argv: Sequence[str]) -> ProcessResult:
        assert self.node_states[node] == "running"
        if argv[0] == "nft":
            self.loaded[node] = self.stored[node]
        return ProcessResult(argv, 1 if self.error else 0, self.loaded.get(node, ""), self.error)


@pytest.mark.parametrize(
    ("node", "dropped"),
    [("w", {"west": ["192.0.2.11", "192.0.2.13"]}), ("e", {"west": ["192.0.2.12"]}), ("witness", {})],
)
def test_only_packets_to_and_from_the_cut_site_are_dropped(node: str, dropped: dict[str, list[str]]) -> None:
    assert dict(dropped_addresses(TOPOLOGY, node, ["west"])) == dropped


def test_rules_drop_both_directions() -> None:
    text = nft_script(TOPOLOGY, "e", ["west"])
    assert text.startswith(NO_TABLE)
    assert "ip saddr { 192.0.2.12 } drop" in text
    assert "ip daddr { 192.0.2.12 } drop" in text


def test_stopped_nodes_store_a_cut_or_its_removal_for_their_next_boot() -> None:
    lab: Any = FakeLab(w="exited", removed="running")
    assert set_cuts(lab, TOPOLOGY, ["west", "north"]) == {"w": "exited"}
    assert "drop" in lab.stored["w"]
    assert current_cuts(lab) == {"west", "north"}
    set_cuts(lab, TOPOLOGY, [])
    assert lab.stored == dict.fromkeys(TOPOLOGY.nodes, NO_TABLE)
    assert current_cuts(lab) == set()


def test_a_running_node_that_refuses_the_rules_is_an_error() -> None:
    lab: Any = FakeLab("Operation not permitted")
    with pytest.raises(ClusterError, match="Operation not permitted"):
        set_cuts(lab, TOPOLOGY, ["west"])
