"""Provide nodes as libvirt domains, each with its own copy of a cloud image.

A domain is defined with its mark before its volumes exist, and is undefined after they are deleted. So whatever
a failure leaves behind belongs to a domain that the next run finds.
"""

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any
from uuid import UUID, uuid5

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.interface import RUNNING, Check
from cluster_cli.providers.libvirt.definitions import (
    PC,
    domain_xml,
    guest_kind,
    read_domain,
    read_storage,
    volume_xml,
)
from cluster_cli.providers.libvirt.seed import make_seed
from cluster_cli.providers.virtual.extras import library, library_check
from cluster_cli.providers.virtual.hypervisor import Hypervisor
from cluster_cli.providers.virtual.machines import UNFINISHED, Found
from cluster_cli.providers.virtual.order import Order, machine_name
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.problems import did_you_mean

STATES = {
    1: RUNNING,
    2: RUNNING,
    3: "paused",
    4: RUNNING,
    5: "off",
    6: "crashed",
    7: "suspended",
}  # virDomainState


class LibvirtMachines(Hypervisor):
    """The cluster's domains on one host. The base classes describe the methods."""

    def __init__(self, workspace: Workspace) -> None:
        super().__init__(workspace)
        assert self.topology.libvirt  # validation requires it
        self.settings, self.libvirt = self.topology.libvirt, library("libvirt", "libvirt")
        self.libvirt.registerErrorHandler(lambda *_: None, None)  # otherwise each error is also printed
        with self.trying("connect to libvirt", f"check `libvirt.uri` with: virsh -c {self.settings.uri} list"):
            self.connection = self.libvirt.open(self.settings.uri)

    @staticmethod
    def checks(name: str | None) -> list[Check]:
        return [library_check(module, "libvirt") for module in ("libvirt", "pycdlib")]

    @contextmanager
    def trying(self, action: str, hint: str = "solve the problem, then repeat the command") -> Iterator[None]:
        """Turn an error of libvirt into a ClusterError."""
        try:
            yield
        except self.libvirt.libvirtError as error:
            raise ClusterError(f"could not {action}", where=self.settings.uri, why=str(error), hint=hint) from None

    def uuid(self, node: str) -> str:
        """Return the UUID of a node's domain. A clone copies the mark, but gets another UUID."""
        return str(uuid5(UUID(self.owner), node))

    def domain(self, node: str) -> Any:
        """Return a node's domain."""
        return self.connection.lookupByUUIDString(self.uuid(node))

    def pool(self) -> Any:
        """Return the storage pool."""
        return self.connection.storagePoolLookupByName(self.settings.pool)

    def volume_names(self, node: str) -> tuple[str, str]:
        """Return the names of a node's disk and seed. A volume has no metadata, so its name carries the mark."""
        stem = f"{machine_name(self.topology, node)}-{self.owner[:12]}"
        return f"{stem}.qcow2", f"{stem}-seed.iso"

    def find(self) -> dict[str, Found]:
        found = {}
        with self.trying("list the machines"):
            for domain in self.connection.listAllDomains():
                mark, key = read_domain(domain.XMLDesc(self.libvirt.VIR_DOMAIN_XML_INACTIVE))
                if mark and mark.owner == self.owner and domain.UUIDString() == self.uuid(mark.node):
                    state = STATES.get(domain.state()[0], "unknown") if key else UNFINISHED
                    found[mark.node] = Found(mark, state, (key,) if key else ())
        return found

    def refuse_obstacles(self, nodes: Sequence[str], found: Mapping[str, Found]) -> None:
        if not nodes:
            return
        library("pycdlib", "libvirt")
        with self.trying("find the storage pool and the network", "correct the section `libvirt`"):
            self.pool().refresh()
            volumes, names = self.pool().listVolumes(), {item.name() for item in self.connection.listAllDomains()}
            if not self.settings.bridge:
                self.connection.networkLookupByName(self.settings.network)
        for node in nodes:
            name, image = machine_name(self.topology, node), self.topology.nodes[node].machine.image or ""
            if node not in found and name in names:
                raise self.name_is_taken(name, self.settings.uri)
            self.refuse_detached_volumes(node, volumes, has_domain=node in found)
            if image not in volumes:
                hint = f"copy a cloud image into the pool's directory; {did_you_mean(image, volumes)}"
                message = f'the pool {self.settings.pool} has no volume "{image}"'
                raise ClusterError(message, where=f"nodes.{node}.machine.image", hint=hint.rstrip("; "))

    def refuse_detached_volumes(self, node: str, volumes: Sequence[str], *, has_domain: bool) -> None:
        """Raise ClusterError if volumes that are not attached to a node have the names that its new ones need."""
        with self.trying(f"list the disks of {node}"):
            own = {volume.path() for volume in self.own_volumes(node)} if has_domain else set()
            names = [name for name in self.volume_names(node) if name in volumes]
            others = [name for name in names if self.pool().storageVolLookupByName(name).path() not in own]
        if others:
            state = "no longer uses it" if has_domain else "is gone"
            commands = "; ".join(f"virsh vol-delete --pool {self.settings.pool} {name}" for name in others)
            raise ClusterError(
                f"the machine {machine_name(self.topology, node)} {state}, but its disk is still there",
                where=self.settings.uri,
                why="the disk may have data",
                hint=f"move it to another pool, or delete it: {commands}",
            )

    def build(self, order: Order) -> None:
        with self.trying(f"create the machine {order.name}"):
            kind, uuid = guest_kind(self.connection.getCapabilities()), self.uuid(order.node)
            if not kind[0]:
                hint = "install QEMU on the host, and restart libvirt"
                raise ClusterError("libvirt cannot run virtual machines", where=self.settings.uri, hint=hint)
            if order.node in self.find():
                self.delete_volumes(order.node)  # of an earlier attempt
            self.connection.defineXML(domain_xml(order, uuid, kind, self.settings)).setAutostart(0)
            seed, host_key = make_seed(order)
            disks = [self.copy_image(order).path(), self.store_seed(order, seed).path()]
            self.connection.defineXML(domain_xml(order, uuid, kind, self.settings, disks, host_key)).setAutostart(
                1
            )

    def copy_image(self, order: Order) -> Any:
        """Create a node's disk. It is a full copy, so that the image can be replaced or deleted later."""
        image = self.pool().storageVolLookupByName(order.image)
        size = max(order.disk << 20, image.info()[1])
        disk = self.pool().createXMLFrom(volume_xml(self.volume_names(order.node)[0], size, "qcow2"), image)
        if disk.info()[1] < size:
            disk.resize(size)
        return disk

    def store_seed(self, order: Order, content: bytes) -> Any:
        """Create the volume with a node's seed."""
        volume = self.pool().createXML(volume_xml(self.volume_names(order.node)[1], len(content), "raw"))
        self.upload(volume, content)
        return volume

    def upload(self, volume: Any, content: bytes) -> None:
        """Write a volume through the connection, so that the host can be another machine."""
        stream = self.connection.newStream()
        volume.upload(stream, 0, len(content))
        while content:
            content = content[stream.send(content[: 1 << 16]) :]
        stream.finish()

    def delete_volumes(self, node: str) -> None:
        """Delete the volumes that `cluster` created for a node's domain."""
        for volume in self.own_volumes(node):
            volume.delete()

    def own_volumes(self, node: str) -> list[Any]:
        """Return the volumes that `cluster` created for a domain, unless they have been detached.

        A name is unique only within its pool, so a volume of the same name in another pool is somebody's copy.
        """
        xml = self.domain(node).XMLDesc(self.libvirt.VIR_DOMAIN_XML_INACTIVE)
        (files, first_pool), is_finished = read_storage(xml), bool(read_domain(xml)[1])
        pools = self.connection.listAllStoragePools(self.libvirt.VIR_CONNECT_LIST_STORAGE_POOLS_ACTIVE)
        if not is_finished:  # its volumes are not attached yet
            pools = [pool for pool in pools if pool.name() == (first_pool or self.settings.pool)]
        named = [
            pool.storageVolLookupByName(name)
            for pool in pools
            for name in set(self.volume_names(node)).intersection(pool.listVolumes())
        ]
        return [volume for volume in named if not is_finished or volume.path() in files]

    def start(self, node: str) -> None:
        with self.trying(f"start {node}"):
            domain = self.domain(node)
            if not domain.isActive():
                domain.create()
            elif STATES.get(domain.state()[0]) == "paused":
                domain.resume()

    def request_shutdown(self, node: str) -> bool:
        try:
            self.domain(node).shutdown()
        except self.libvirt.libvirtError:
            return False
        return True

    def power_off(self, node: str) -> None:
        with self.trying(f"switch {node} off"):
            if (domain := self.domain(node)).isActive():
                domain.destroy()

    def erase(self, node: str) -> None:
        api = self.libvirt
        with self.trying(f"delete the machine of {node}"):
            self.pool().refresh()  # fails if the pool is inactive, and its volumes would be left behind
            self.delete_volumes(node)
            has_nvram = guest_kind(self.connection.getCapabilities())[1] not in PC
            flags = api.VIR_DOMAIN_UNDEFINE_MANAGED_SAVE | api.VIR_DOMAIN_UNDEFINE_SNAPSHOTS_METADATA
            self.domain(node).undefineFlags(flags | (api.VIR_DOMAIN_UNDEFINE_NVRAM if has_nvram else 0))
