"""The provider `libvirt` against libvirt's test driver, and its seed against cloud-init's own programs.

The test driver keeps its state in this process. It cannot write to a volume, so the seed is caught before that.
"""

import ctypes
import io
import json
import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress
from functools import partial
from importlib import import_module
from pathlib import Path
from typing import Any

import pycdlib
import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.libvirt.definitions import volume_xml
from cluster_cli.providers.libvirt.provider import LibvirtMachines
from cluster_cli.providers.virtual.cloud_init import user_data
from cluster_cli.providers.virtual.order import order_for
from cluster_cli.providers.vsphere.clone import REPORT_HOST_KEY

from .support.machine_life import Site, Unbooted, live_through, open_site, refuse_namesake, switch_power
from .support.platform_tools import debian_program, libvirt_python

URI, POOL, IMAGE = "test:///default", "default-pool", "debian.qcow2"


class Machines(Unbooted, LibvirtMachines):
    seeds: dict[str, bytes] = {}
    failing = ""  # the machine whose seed cannot be written, or the node that does not start

    def upload(self, volume: Any, content: bytes) -> None:
        if self.failing and volume.name().startswith(self.failing):
            raise self.libvirt.libvirtError("no space left on device")
        self.seeds[volume.name().rsplit("-", 2)[0]] = content

    def start(self, node: str) -> None:
        if self.failing == node:
            raise ClusterError("could not start", why="its disk is damaged")
        super().start(node)


@pytest.fixture(scope="module")
def libvirt() -> Any:
    with suppress(ImportError):
        return import_module("libvirt")
    folder = libvirt_python()
    libraries = sorted(folder.glob("**/lib/*-linux-gnu/*.so.*"))
    for library in libraries * 3:  # a library loads once those that it needs are loaded
        with suppress(OSError):
            ctypes.CDLL(str(library))
    sys.path.append(str(folder))
    return import_module("libvirt")


@pytest.fixture
def host(libvirt: Any) -> Iterator[Any]:
    connection = libvirt.open(URI)
    pool = connection.storagePoolLookupByName(POOL)
    pool.createXML(volume_xml(IMAGE, 2 << 30, "qcow2"))
    yield connection
    for domain in connection.listAllDomains():
        with suppress(libvirt.libvirtError):
            domain.destroy()
        domain.undefine()
    for volume in pool.listAllVolumes():
        volume.delete()


@pytest.fixture
def site(host: Any, tmp_path: Path) -> Iterator[Site]:  # noqa: ARG001
    with open_site(tmp_path, "libvirt", Machines, {"uri": URI, "pool": POOL}, IMAGE) as site:
        yield site


def domains(host: Any) -> dict[str, object]:
    return {item.name(): item.XMLDesc() for item in host.listAllDomains() if item.name() != "test"}


def volumes(host: Any) -> list[str]:
    return sorted(set(host.storagePoolLookupByName(POOL).listVolumes()) - {IMAGE})


def test_the_life_cycle(site: Site, host: Any) -> None:
    live_through(site, partial(domains, host))
    assert volumes(host) == []


def test_a_machine_has_the_size_of_the_topology(site: Site, host: Any) -> None:
    site.up()
    domain, disk = host.lookupByName("shop-web1"), volumes(host)[1]
    assert (domain.info()[1], domain.info()[3], domain.autostart()) == (1 << 20, 3, 1)
    assert host.storagePoolLookupByName(POOL).storageVolLookupByName(disk).info()[1] == 30 << 30
    assert all(name in domain.XMLDesc() for name in volumes(host)[:2])


def test_the_power_switch(site: Site) -> None:
    switch_power(site)


def test_another_cluster_of_the_same_name_is_refused(site: Site, host: Any) -> None:
    refuse_namesake(site, partial(domains, host))


@pytest.mark.parametrize("then", ["up", "down"])
def test_a_failure_half_way_leaves_nothing_unknown(site: Site, host: Any, then: str) -> None:
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Machines, "failing", "shop-web2")
        with pytest.raises(ClusterError, match="no space left"):
            site.up()
    assert site.provider.states() == {"web1": "off", "web2": "unfinished"}
    if then == "up":
        site.up()
        assert (set(site.provider.states().values()), len(volumes(host))) == ({"running"}, 4)
    site.provider.destroy(print)
    assert (domains(host), volumes(host)) == ({}, [])


def test_an_old_machine_that_does_not_start_does_not_stop_up(site: Site, monkeypatch: pytest.MonkeyPatch) -> None:
    site.up()
    site.provider.shut_down(print)
    monkeypatch.setattr(Machines, "failing", "web1")
    site.up()
    assert site.provider.states() == {"web1": "off", "web2": "running"}
    assert "does not start: its disk is damaged" in site.messages


def test_the_disk_of_a_lost_domain_is_not_overwritten(site: Site, host: Any) -> None:
    site.up()
    site.provider.power_off("web1")
    host.lookupByName("shop-web1").undefine()
    with pytest.raises(ClusterError, match="its disk is still there"):
        site.up()


@pytest.fixture
def archive(host: Any) -> Iterator[Any]:
    """Yield a second pool."""
    pool = host.storagePoolCreateXML(
        "<pool type='dir'><name>archive</name><target><path>/a</path></target></pool>"
    )
    yield pool
    pool.destroy()


def test_copies_in_another_pool_are_never_deleted(site: Site, host: Any, archive: Any) -> None:
    site.up()
    names = volumes(host)
    for name in names:
        archive.createXML(volume_xml(name, 1 << 20, "qcow2"))
    site.provider.power_off("web1")
    host.lookupByName("shop-web1").undefine()
    for name in names[:2]:  # the user has moved them
        host.storagePoolLookupByName(POOL).storageVolLookupByName(name).delete()
    site.up()
    site.provider.check_replacement("web2")
    site.provider.remove(["web2"], print)
    site.up()
    site.provider.destroy(print)
    assert (volumes(host), sorted(archive.listVolumes())) == ([], names)


def test_a_change_of_the_pool_deletes_only_what_a_domain_uses(site: Site, host: Any, archive: Any) -> None:
    site.up()
    lost = volumes(host)[:2]
    site.provider.power_off("web1")
    host.lookupByName("shop-web1").undefine()
    archive.createXML(volume_xml(IMAGE, 2 << 30, "qcow2"))
    site.topology["libvirt"]["pool"] = "archive"
    site.up()
    site.provider.destroy(print)
    assert (volumes(host), archive.listVolumes()) == (lost, [IMAGE])


def test_a_disk_that_was_detached_stays(site: Site, host: Any) -> None:
    site.up()
    site.provider.power_off("web1")
    disk = volumes(host)[1]
    host.defineXML(host.lookupByName("shop-web1").XMLDesc().replace(disk, IMAGE))
    with pytest.raises(ClusterError, match="no longer uses it, but its disk is still there"):
        site.provider.check_replacement("web1")
    site.provider.destroy(print)
    assert sorted(host.storagePoolLookupByName(POOL).listVolumes()) == [IMAGE, disk]


def test_a_wrong_image_stops_a_replacement_before_the_old_machine_is_deleted(site: Site) -> None:
    site.up()
    site.topology["node_defaults"]["machine"]["image"] = "debian.qcow"
    with pytest.raises(ClusterError, match='has no volume "debian.qcow"'):
        site.provider.check_replacement("web1")


def cloud_init(*args: str | Path) -> None:
    folder = debian_program("cloud-init")
    program, variables = folder / "usr/bin/cloud-init", {"PYTHONPATH": f"{folder}/usr/lib/python3/dist-packages"}
    done = subprocess.run(["/usr/bin/python3", program, *args], env=os.environ | variables, capture_output=True)
    assert done.returncode == 0, done


def test_cloud_init_accepts_the_seed(site: Site, tmp_path: Path) -> None:
    site.up()
    iso = pycdlib.PyCdlib()
    iso.open_fp(io.BytesIO(Machines.seeds["shop-web1"]))
    assert iso.pvd.volume_identifier.strip() == b"cidata"
    for name in ("user-data", "meta-data", "network-config"):
        iso.get_file_from_iso(str(tmp_path / name), rr_path=f"/{name}")
    cloud_init("schema", "--config-file", tmp_path / "user-data")
    host_key = json.loads((tmp_path / "user-data").read_text().partition("\n")[2])["ssh_keys"]["ed25519_public"]
    assert f"10.89.195.11 {host_key}" in site.workspace.paths.known_hosts.read_text()
    for renderer in ("eni", "networkd", "network-manager"):
        options = ["--network-data", tmp_path / "network-config", "--kind=yaml", "--distro=debian"]
        cloud_init("devel", "net-convert", *options, "--output-kind", renderer, "--directory", tmp_path / renderer)
        text = "".join(file.read_text() for file in (tmp_path / renderer).rglob("*") if file.is_file())
        assert "10.89.195.11/24" in text, text
        assert "10.89.195.1\n" in text or "10.89.195.1 " in text, text


@pytest.mark.parametrize("user", ["admin", "root"])
def test_cloud_init_accepts_the_user_data_for_vsphere(site: Site, tmp_path: Path, user: str) -> None:
    site.topology["ssh"]["user"] = user
    order = order_for(site.workspace.topology, "web1", "owner", "ssh-ed25519 AAAA")
    (tmp_path / "user-data").write_text(user_data(order, {"runcmd": [REPORT_HOST_KEY]}))
    cloud_init("schema", "--config-file", tmp_path / "user-data")
