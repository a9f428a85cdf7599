"""The provider `vsphere` against govmomi's simulator of vCenter, over TLS on loopback."""

import base64
import json
import subprocess
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.virtual.order import order_for
from cluster_cli.providers.vsphere.clone import HOST_KEY, added_disks, config_spec
from cluster_cli.providers.vsphere.provider import VsphereMachines, extra_setting

from .support.data_tier import only_in_drills
from .support.machine_life import (
    NODES,
    THIRD,
    Site,
    Unbooted,
    live_through,
    open_site,
    refuse_namesake,
    switch_power,
)
from .support.platform_tools import vsphere_simulator

pytestmark = only_in_drills  # the first build of the simulator takes minutes

USER, PASSWORD, TEMPLATE = "cluster", "only-for-the-simulator", "DC0_C0_RP0_VM0"
PLACE = {"datacenter": "DC0", "cluster": "DC0_C0", "datastore": "LocalDS_0", "network": "DC0_DVPG0"}


class Machines(Unbooted, VsphereMachines):
    pass


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    certificate, key = tmp_path / "server.pem", tmp_path / "server.key"
    request = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=simulator"
    options = ["-addext", "subjectAltName=IP:127.0.0.1", "-out", certificate, "-keyout", key]
    subprocess.run(["openssl", *request.split(), *options], check=True, capture_output=True)
    argv = [vsphere_simulator(), certificate, key, USER, PASSWORD]
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as server:
        assert server.stdout
        port = int(server.stdout.readline().rpartition(":")[2])
        login = {"server": "127.0.0.1", "port": port, "user": USER, "password": "vcenter"}
        settings = login | PLACE | {"authority": str(certificate)}
        with open_site(tmp_path, "vsphere", Machines, settings, TEMPLATE) as site:
            site.add_secret("vcenter", PASSWORD)
            yield site


def all_machines(provider: Any) -> dict[str, Any]:
    rows = provider.session.names(provider.datacenter.vmFolder, provider.vim.VirtualMachine)
    return {name: machine for name, machine in rows if name.startswith("shop-")}


def rules(provider: Any) -> list[list[str]]:
    return [sorted(machine.name for machine in rule.vm) for rule in provider.compute.configurationEx.rule]


def test_the_life_cycle(site: Site) -> None:
    live_through(site, partial(all_machines, site.provider))
    assert rules(site.provider) == []


def test_the_power_switch(site: Site) -> None:
    switch_power(site)


def test_another_cluster_of_the_same_name_is_refused(site: Site) -> None:
    refuse_namesake(site, partial(all_machines, site.provider))
    assert rules(site.provider) == [["shop-web1", "shop-web2"]]


def test_a_copy_of_a_machine_is_not_deleted(site: Site) -> None:
    site.up()
    provider = site.provider
    original, vim = provider.machine("web1"), provider.vim
    config = vim.vm.ConfigSpec(extraConfig=original.config.extraConfig)
    spec = vim.vm.CloneSpec(location=vim.vm.RelocateSpec(), config=config, powerOn=False, template=False)
    provider.session.wait(original.CloneVM_Task(original.parent, "shop-web1-copy", spec))
    provider.destroy(print)
    assert list(all_machines(provider)) == ["shop-web1-copy"]


def test_a_disk_that_somebody_added_is_detached_before_the_deletion(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    site.up()
    provider, path = site.provider, "[LocalDS_0] shop-web1/shop-web1_data.vmdk"
    machine, kinds = provider.machine("web1"), provider.vim.vm.device
    [first] = [item for item in machine.config.hardware.device if isinstance(item, kinds.VirtualDisk)]
    backing = kinds.VirtualDisk.FlatVer2BackingInfo(fileName=path, diskMode="persistent")
    disk = kinds.VirtualDisk(
        key=-1, backing=backing, controllerKey=first.controllerKey, unitNumber=5, capacityInKB=1024
    )
    change = kinds.VirtualDeviceSpec(operation="add", fileOperation="create", device=disk)
    provider.session.wait(machine.ReconfigVM_Task(provider.vim.vm.ConfigSpec(deviceChange=[change])))
    [new] = [
        it for it in machine.config.hardware.device if isinstance(it, kinds.VirtualDisk) and it.key != first.key
    ]
    # The simulator's clones use the template's file. So only the new disk could be the machine's own.
    assert [it.key for it in added_disks(provider.vim, machine, f"{first.key} {new.key}")] == [first.key]
    destroyed, destroy = [], provider.vim.VirtualMachine.Destroy_Task

    def record_disks(doomed: Any) -> Any:
        destroyed.append([it.key for it in doomed.config.hardware.device if isinstance(it, kinds.VirtualDisk)])
        return destroy(doomed)

    monkeypatch.setattr(provider.vim.VirtualMachine, "Destroy_Task", record_disks)
    provider.remove(["web1"], print)
    assert (destroyed, list(all_machines(provider))) == ([[]], ["shop-web2"])


def test_a_renamed_machine_is_not_created_again(site: Site) -> None:
    site.up()
    provider = site.provider
    provider.session.wait(provider.machine("web1").Rename_Task("old"))
    with pytest.raises(ClusterError, match="web1 was renamed or moved"):
        site.up()
    assert list(all_machines(provider)) == ["shop-web2"]


def test_a_failure_half_way_leaves_nothing_unknown(site: Site) -> None:
    provider = site.provider
    spec = provider.vim.vm.ConfigSpec(name="empty", files=provider.vim.vm.FileInfo(vmPathName="[LocalDS_0]"))
    provider.session.wait(provider.datacenter.vmFolder.CreateVM_Task(spec, provider.compute.resourcePool))
    site.set_nodes(NODES | {"web2": NODES["web2"] | {"machine": {"image": "empty"}}})
    with pytest.raises(ClusterError, match="needs a disk"):
        site.up()
    first = all_machines(provider)["shop-web1"]
    assert site.provider.states() == {"web1": "off"}
    site.set_nodes(NODES)
    site.up()
    assert (set(site.provider.states().values()), all_machines(provider)["shop-web1"]) == ({"running"}, first)


def test_the_rules_follow_the_nodes_of_a_service(site: Site) -> None:
    site.set_nodes(NODES | THIRD)
    site.up()
    assert rules(site.provider) == [["shop-web1", "shop-web2", "shop-web3"]]
    site.set_nodes(NODES)
    assert [text.split()[0] for text in site.provider.other_changes()] == ["update"]
    site.set_nodes(NODES | THIRD | {"web4": {"address": "10.89.195.14"}})
    site.up()
    assert rules(site.provider) == []
    assert any("more nodes than there are hosts" in text for text in site.messages)


@pytest.mark.parametrize("network", ["DC0_DVPG0", "VM Network"])
def test_a_clone_has_its_settings(site: Site, network: str) -> None:
    site.topology["vsphere"]["network"] = network
    site.up()
    provider = site.provider
    machine, kinds = provider.machine("web1"), provider.vim.vm.device
    [card] = [item for item in machine.config.hardware.device if isinstance(item, kinds.VirtualEthernetCard)]
    [disk] = [item for item in machine.config.hardware.device if isinstance(item, kinds.VirtualDisk)]
    interface = json.loads(base64.b64decode(extra_setting(machine, "guestinfo.metadata")))["network"]["ethernets"]
    assert (interface["eth0"]["match"], disk.capacityInKB) == ({"macaddress": card.macAddress}, 30 << 20)
    assert b"PRIVATE" not in base64.b64decode(extra_setting(machine, "guestinfo.userdata"))
    # The simulator ignores the processors and the memory in a request to clone.
    template, _, _, port_group = provider.resources(TEMPLATE)
    spec = config_spec(
        provider.vim, order_for(provider.topology, "web1", provider.owner, ""), template, port_group
    )
    assert (spec.numCPUs, spec.memoryMB) == (3, 1024)


def test_the_host_key_that_a_machine_reports_is_used(site: Site) -> None:
    site.up()
    provider = site.provider
    assert provider.host_keys("web1") == ()
    reported = provider.vim.option.OptionValue(key=HOST_KEY, value="ssh-ed25519 AAAA")
    spec = provider.vim.vm.ConfigSpec(extraConfig=[reported])
    provider.session.wait(provider.machine("web1").ReconfigVM_Task(spec))
    assert provider.host_keys("web1") == ("ssh-ed25519 AAAA",)


@pytest.mark.parametrize(
    ("setting", "message"),
    [
        ({"authority": None}, "certificate verify failed"),
        ({"user": "nobody"}, "could not log in"),
        ({"password": "missing"}, "there is no secret missing"),
        ({"datastore": "LocalDS0"}, 'did you mean "LocalDS_0"'),
        ({"folder": "none"}, 'has no "none"'),
    ],
)
def test_wrong_settings_are_named(site: Site, setting: dict[str, str], message: str) -> None:
    site.topology["vsphere"] |= setting
    with pytest.raises(ClusterError, match=message):
        site.up()


def test_up_goes_on_without_vcenter_if_all_machines_are_known(site: Site) -> None:
    site.up()
    site.topology["vsphere"]["user"] = "nobody"
    site.up()
    assert "no machine is created, started or removed" in site.messages[0]
