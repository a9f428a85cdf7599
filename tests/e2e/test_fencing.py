"""Fence devices reset the right node, a failed fencing starts nothing, and no password leaks.

The first lab has the emulated IPMI controllers. The second level of n3 is `fence_redfish` with an emulator that
switches nothing. The second lab has sbd, on two nodes with their own kernel.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest

from cluster_cli.providers.containers.controllers.processes import processes
from cluster_cli.providers.loading import open_provider
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services.pacemaker.fence_devices import LAB_SECRET

from .conftest import KEPT_LABS_DIR, Stack, lab_folder, remove_earlier_labs, remove_lab
from .support.command import cluster, wait_for
from .support.data_tier import only_in_drills
from .support.drills import assert_drills_passed, drill
from .support.redfish import redfish_emulator

pytestmark = only_in_drills

GATEWAY, REDFISH_PORT, ADDRESS = "10.89.106.1", 8443, "10.89.106.100"
POWER = f"""
name: fencing-power
provider: podman
lab: {{release: trixie}}
network: {{subnet: 10.89.106.0/24}}
nodes: {{"n[1:3]": {{}}}}
pacemaker:
  nodes: [n1, n2, n3]
  groups: {{front: {{address: {ADDRESS}}}}}
  fencing:
    ipmi: {{}}
    agents:
      rack:
        agent: fence_redfish
        nodes: [n3]
        options: {{ip: {GATEWAY}, ipport: {REDFISH_PORT}, ssl_insecure: 1}}
        secrets: {{username: rack_user, password: rack_password}} # Pacemaker passes the first, a script the second
    levels: [[ipmi], [rack]]
"""
SBD = """
name: fencing-sbd
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.107.0/24}
nodes: {n1: {}, n2: {}, judge: {}}
firewall: {enabled: false}
hardening: {enabled: false}
pacemaker:
  nodes: [n1, n2]
  quorum_device: judge
  token: 5s
  groups: {front: {address: 10.89.107.100}}
  fencing: {sbd: {timeout: 25s}}
"""
SECRETS = {"rack_user": "user-5c1d0e77a9b3", "rack_password": "it's $ecret 8e41b07f6d2a"}
# Prints the logs, and the present and past versions of the CIB.
RECORDS = (
    "journalctl --no-pager -o export; cibadmin --query; cd /var/lib/pacemaker; bzcat pengine/*.bz2; "
    "find cib /var/log -type f -not -path '*/journal/*' -exec cat {} +; true"
)
SECONDS = 3600


def secrets_of(stack: Stack) -> Secrets:
    return Secrets.open(stack.workspace.paths.secrets, stack.workspace.topology.name)


def new_lab(folder: Path, topology: str) -> Path:
    remove_earlier_labs()
    (folder := lab_folder(folder)).mkdir(parents=True, exist_ok=True)
    (folder / "topology.yml").write_text(topology)
    return folder


def holders(lab: Stack) -> list[str]:
    running = [node for node, state in lab.lab.states().items() if state == "running"]
    return [node for node in running if lab.lab.exec(node, ["ip", "-o", "address", "show", "to", ADDRESS]).stdout]


class TestPowerSwitches:
    @pytest.fixture(scope="class")
    @classmethod
    def lab(cls, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
        folder = new_lab(tmp_path_factory.mktemp("power"), POWER)
        Secrets.open(folder / "secrets.yml", "fencing-power").update(lambda _: SECRETS)
        try:
            assert (done := cluster("up", folder, "--only", "lab", timeout=SECONDS)).code == 0, done
            with redfish_emulator(tmp_path_factory.mktemp("redfish"), GATEWAY, REDFISH_PORT, *SECRETS.values()):
                yield Stack(folder, cluster("up", folder, "-o", "json", timeout=SECONDS))
        finally:
            if not KEPT_LABS_DIR:
                remove_lab(folder)
                assert processes("fencing-power") == {}

    def test_the_lab_comes_up_verified_and_a_second_up_changes_nothing(self, lab: Stack) -> None:
        assert lab.first.code == 0, lab.first
        before, done = processes("fencing-power"), cluster("up", lab.folder, "-o", "json", "--no-verify")
        assert (done.code, done.json["changed"]) == (0, 0), done
        assert before.keys() & processes("fencing-power").keys()

    def test_verification_says_that_a_password_may_be_wrong(self, lab: Stack) -> None:
        lab.on("n1", "cd /etc/cluster/fencing/passwords && cp -a . /run/right && for f in *; do echo no >$f; done")
        try:
            done = cluster("verify", lab.folder, "-n", "n1", "--plain")
        finally:
            lab.on("n1", "cp -a /run/right/. /etc/cluster/fencing/passwords")
        assert done.code == 5, done
        assert f"refuses the login: the password may be wrong (the secret {LAB_SECRET})" in done.out + done.err
        assert "the password may be wrong (the secret rack_password" in done.out + done.err

    def test_a_drill_proves_a_device(self, lab: Stack) -> None:
        lab.settle(300)
        assert_drills_passed(drill(lab, f"fencing/{holders(lab)[0]}-ipmi"))

    def test_a_drill_exposes_a_device_that_switches_nothing(self, lab: Stack) -> None:
        lab.settle(300)
        [row] = drill(lab, "fencing/n3-rack", "--seconds", "5").json["drills"]
        assert row["reasons"] == ["n3 has not lost power, although its fence device reported success"]

    def test_a_frozen_node_is_fenced(self, lab: Stack) -> None:
        lab.settle(300)
        [frozen] = holders(lab)
        lab.lab.pause(frozen)
        wait_for("another node to take over", lambda: holders(lab), 300, every=1)
        assert lab.lab.states()[frozen] != "paused"
        assert frozen not in holders(lab)

    def test_nothing_is_started_until_fencing_works(self, lab: Stack) -> None:
        lab.settle(300)
        if holders(lab) != ["n1"]:  # the second level of n3 would report success
            assert (done := cluster("switchover", "front", "--to", "n1", "--yes", "-C", lab.folder)).code == 0, (
                done
            )
        provider = open_provider(lab.workspace)
        provider.set_controllers(reachable=False)
        provider.power_off("n1")
        wait_for("status to say why", lambda: "n1 could not be fenced" in str(lab.status()["problems"]), 600, 2)
        assert holders(lab) == []
        provider.set_controllers(reachable=True)
        wait_for("another node to take over", lambda: holders(lab), 600, every=1)
        lab.settle(600)

    def test_no_log_or_record_has_a_secret(self, lab: Stack) -> None:
        records = {
            node: lab.lab.exec(node, ["sh", "-c", RECORDS], timeout=300).stdout for node in ("n1", "n2", "n3")
        }
        assert all("fence_redfish" in text and "pacemaker-fenced" in text for text in records.values())
        state = lab.workspace.paths.state
        files = [path for path in (*state.glob("runs/**/*"), *state.glob("controllers/*/log")) if path.is_file()]
        assert files
        records |= {str(path): path.read_text(errors="replace") for path in files} | {"up": str(lab.first)}
        values = (secrets_of(lab).get(LAB_SECRET), *(value[-12:] for value in SECRETS.values()))
        assert [place for place, text in records.items() if any(value in text for value in values)] == []


class TestSbd:
    @pytest.fixture(scope="class")
    @classmethod
    def lab(cls, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
        folder = new_lab(tmp_path_factory.mktemp("sbd"), SBD)
        try:
            yield Stack(folder, cluster("up", folder, "-o", "json", timeout=SECONDS))
        finally:
            if not KEPT_LABS_DIR:
                remove_lab(folder)

    def test_the_lab_comes_up_verified(self, lab: Stack) -> None:
        assert lab.first.code == 0, lab.first

    def test_the_watchdog_resets_the_active_node_and_the_other_takes_over(self, lab: Stack) -> None:
        lab.settle(600)
        active = lab.status()["resource_groups"]["front"]["primary"]
        assert_drills_passed(drill(lab, f"fencing/{active}-watchdog"))
        status = lab.status()
        assert status["resource_groups"]["front"]["primary"] not in (None, active)
        assert (active, "success") in [(row["node"], row["status"]) for row in status["pacemaker"]["fencing"]]
