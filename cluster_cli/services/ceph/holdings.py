"""Declare the fields that name and size the data in Ceph. The precheck guards its monitors and disks."""

from collections.abc import Iterator

from cluster_cli.contract.holdings import Holding, Locator
from cluster_cli.contract.mounts import type_locator
from cluster_cli.topology.ceph import Gateway, Image
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology


def holdings(topology: Topology) -> Iterator[Holding]:
    """Yield the cluster, its images, accounts and buckets. The section `shares` declares the shares."""
    if not (ceph := topology.ceph):
        return
    copies = Locator("replicas", ceph.replicas, "Ceph deletes copies of all data", "larger")
    yield Holding("ceph", "its daemons stop, and its data, which stays on the disks, is not served", (copies,))
    for name, image in ceph.images.items():
        yield from image_holdings(f"ceph.images.{name}", image)
    yield from gateway_holdings(ceph.s3) if ceph.s3 else ()


def image_holdings(path: str, image: Image) -> Iterator[Holding]:
    """Yield an image, and its mount."""
    effect = "the end of its data would be cut off"
    size = Locator("size", mebibytes(image.size), effect, "larger", refused=True, shown=image.size)
    yield Holding(path, "its data stays in Ceph without a backup, and an image of another name is empty", (size,))
    if image.mount:
        directory = Locator("path", image.mount.path, "backups and services look for its files in another place")
        locators = (directory, type_locator("type", image.mount.type))
        yield Holding(f"{path}.mount", "its node loses the right to map the image", locators)


def gateway_holdings(gateway: Gateway) -> Iterator[Holding]:
    """Yield the gateway, its accounts and their buckets."""
    address = (Locator(field, getattr(gateway, field), "its clients are cut off") for field in ("through", "port"))
    yield Holding("ceph.s3", "its buckets, which stay in Ceph, are no longer served", tuple(address))
    for name, account in gateway.accounts.items():
        path = f"ceph.s3.accounts.{name}"
        yield Holding(path, "its key ends, and its buckets are locked unless another account lists them")
        for bucket in account.buckets:
            removal = "its objects keep the old name, and belong to any other account that lists it"
            yield Holding(f"{path}.buckets.{bucket}", removal)
