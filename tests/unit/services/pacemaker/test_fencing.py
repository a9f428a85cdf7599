"""The section `fencing` becomes devices, levels and drills, and no secret gets into the CIB."""

import pytest

from cluster_cli.operations.drills.catalogue import drills_named, list_drills
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.render.node_edits.removing import remove
from cluster_cli.services.pacemaker import fencing
from cluster_cli.services.pacemaker.fence_drills import Proof, proofs
from cluster_cli.services.pacemaker.parts import Level, Primitive

CLUSTER = """
name: rack
provider: {provider}
network: {{subnet: 192.0.2.0/24}}
node_defaults: {{release: trixie}}
nodes: {{"n[1:4]": {{address: 192.0.2.11}}}}
pacemaker:
  nodes: [n1, n2, n3, n4]
  groups: {{web: {{address: 192.0.2.100}}}}
  fencing:
"""
RACK = """
    ipmi:
      user: fence
      password: bmc
      nodes: {n1: {address: 198.51.100.1}, n2: {address: 198.51.100.2, password: bmc_2}}
    redfish:
      user: root
      password: idrac
      nodes: {n3: {address: "2001:db8::3"}}
    agents:
      pdu-a: {agent: fence_apc_snmp, plugs: {n1: "1", n4: "4"}, secrets: {community: pdu}}
      pdu-b: {agent: fence_apc_snmp, plugs: {n1: "1", n4: "4"}, secrets: {community: pdu}}
    sbd: {}
    levels: [[ipmi], [redfish], [pdu-a, pdu-b], [sbd]]
"""


def text(section: str, provider: str = "existing") -> str:
    return CLUSTER.format(provider=provider) + section


def devices(section: str, provider: str = "existing") -> dict[str, Primitive]:
    return {row.id: row for row in fencing.part(parse(text(section, provider))).primitives}


def test_a_cluster_without_fencing_is_refused() -> None:
    with pytest.raises(TopologyError, match="no device can fence n1, n2, n3, n4"):
        parse(text("    action: reboot"))


def test_passwords_reach_the_agents_through_files() -> None:
    found = devices(RACK)
    assert found["fence-ipmi-n2"].params["ipmitool_path"] == "/etc/cluster/fencing/ipmitool/bmc_2"
    assert found["fence-redfish-n3"].params["password_script"] == "/bin/cat /etc/cluster/fencing/passwords/idrac"
    assert found["fence-pdu-a"].secrets == {"community": "pdu"}
    assert not any({"password", "community"} & set(row.params) for row in found.values())


def test_a_device_fences_only_its_own_nodes() -> None:
    found = devices(RACK)
    assert found["fence-ipmi-n1"].params["pcmk_host_list"] == "n1"
    assert found["fence-pdu-a"].params["pcmk_host_map"] == "n1:1;n4:4"


def test_a_node_gets_the_levels_that_can_fence_it() -> None:
    assert [row for row in fencing.part(parse(text(RACK))).levels if row.node in ("n1", "n3")] == [
        Level("n1", 1, ["fence-ipmi-n1"]),
        Level("n1", 2, ["fence-pdu-a", "fence-pdu-b"]),
        Level("n1", 3, ["watchdog"]),
        Level("n3", 1, ["fence-redfish-n3"]),
        Level("n3", 2, ["watchdog"]),
    ]


@pytest.mark.parametrize(("sbd", "wait"), [("{timeout: 7500ms}", 16), ("{disks: [/dev/disk/by-id/a]}", None)])
def test_pacemaker_counts_on_the_watchdog_only_without_disks(sbd: str, wait: int | None) -> None:
    assert fencing.part(parse(text(f"    sbd: {sbd}"))).properties.get("stonith-watchdog-timeout") == wait


def test_a_delay_favours_the_node_with_more_resources() -> None:
    topology = parse(text("    sbd: {}\n    delay: 5s"))
    assert fencing.part(topology).properties["priority-fencing-delay"] == "5000ms"
    assert fencing.resource_defaults(topology) == {"priority": 1}


def test_a_lab_never_uses_the_real_controllers() -> None:
    found = devices(RACK.partition("    redfish")[0], "podman")
    assert [(row.params["ip"], row.params["ipport"]) for row in found.values()] == [
        ("192.0.2.1", port) for port in (62311, 62312, 62313, 62314)
    ]


def test_a_lab_gives_sbd_kernels_of_its_own() -> None:
    assert not parse(text("    sbd: {}", "podman")).shares_kernel("n1")
    assert parse(text("    ipmi: {}", "podman")).shares_kernel("n1")


def test_each_level_and_the_watchdog_have_a_drill() -> None:
    assert {name: proof for name, proof in proofs(parse(text(RACK))).items() if proof.node == "n1"} == {
        "fencing/n1-ipmi": Proof("n1", "pacemaker", ("fence-ipmi-n1",)),
        "fencing/n1-pdu-a+pdu-b": Proof("n1", "agents", ("fence-pdu-a", "fence-pdu-b")),
        "fencing/n1-watchdog": Proof("n1", "watchdog"),
    }


def test_the_drills_of_all_devices_run_together_and_need_no_force() -> None:
    drills = list_drills(parse(text("    ipmi: {}", "podman")))
    assert [row.name for row in drills_named(drills, "fencing")] == [f"fencing/n{n}-ipmi/fence" for n in "1234"]
    assert drills_named(drills, "pacemaker/web/node-killed")[0].runs_by_default


def test_removing_a_node_removes_its_controller_and_plugs() -> None:
    found = {row.id: row for row in fencing.part(parse(remove(text(RACK), "n1"))).primitives}
    assert "fence-ipmi-n1" not in found
    assert found["fence-pdu-a"].params["pcmk_host_map"] == "n4:4"


def test_a_reset_node_stays_away_until_the_others_have_a_membership_without_it() -> None:
    assert fencing.rejoin_seconds(parse(text(RACK))) > 4.3 + 1.2 * 4.3
    assert fencing.rejoin_seconds(parse(text(RACK + "  token: 20s"))) > 21.3 + 1.2 * 21.3
