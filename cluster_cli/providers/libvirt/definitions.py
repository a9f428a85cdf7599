"""Write and read libvirt's XML documents (https://libvirt.org/format.html)."""

from collections.abc import Sequence
from xml.etree.ElementTree import fromstring
from xml.sax.saxutils import escape, quoteattr

from cluster_cli.providers.virtual.order import Mark, Order
from cluster_cli.topology.machines import Libvirt

NAMESPACE = "urn:cluster-toolkit:machine"
MAC_PREFIX = "52:54:00"
CPU_MODES = {"kvm": "<cpu mode='host-passthrough'/>", "qemu": "<cpu mode='maximum'/>"}
PC = ("x86_64", "i686")


def guest_kind(capabilities: str) -> tuple[str, str]:
    """Return the best type of domain that a host offers, and its architecture. The type is "" if there is none."""
    root = fromstring(capabilities)
    arch = root.findtext("host/cpu/arch", "")
    types = [item.attrib["type"] for item in root.findall(f"guest[os_type='hvm']/arch[@name='{arch}']/domain")]
    return "kvm" if "kvm" in types else next(iter(types), ""), arch


def domain_xml(
    order: Order,
    uuid: str,
    kind: tuple[str, str],
    settings: Libvirt,
    disks: Sequence[str] = (),
    host_key: str = "",
) -> str:
    """Return a domain with its mark. `disks` are the paths of the system disk and of the seed, or empty."""
    domain_type, arch = kind
    connection, source = ("bridge", settings.bridge) if settings.bridge else ("network", settings.network)
    # The seed is a virtio disk, because the kernels of some cloud images have no driver for a CD drive.
    drives = "".join(
        f"<disk type='file' device='disk'><driver name='qemu' type='{form}'/><source file={quoteattr(path)}/>"
        f"<target dev='{device}' bus='virtio'/>{flags}</disk>"
        for path, (form, device, flags) in zip(
            disks, (("qcow2", "vda", ""), ("raw", "vdb", "<readonly/>")), strict=False
        )
    )
    return f"""<domain type='{domain_type}'>
  <name>{order.name}</name>
  <uuid>{uuid}</uuid>
  <metadata>
    <c:machine xmlns:c='{NAMESPACE}'>
      <c:mark>{escape(order.mark.to_json())}</c:mark>
      <c:host-key>{host_key}</c:host-key>
      <c:pool>{escape(settings.pool)}</c:pool>
    </c:machine>
  </metadata>
  <memory unit='MiB'>{order.memory}</memory>
  <vcpu>{order.cpus}</vcpu>
  {CPU_MODES.get(domain_type, "")}
  <os{"" if arch in PC else " firmware='efi'"}><type arch='{arch}'>hvm</type><boot dev='hd'/></os>
  <features><acpi/></features>
  <devices>
    {drives}
    <interface type='{connection}'>
      <source {connection}={quoteattr(source)}/>
      <mac address='{order.mac_address(MAC_PREFIX)}'/>
      <model type='virtio'/>
    </interface>
    <serial type='pty'/>
    <video><model type='{"vga" if arch in PC else "virtio"}'/></video>
    <rng model='virtio'><backend model='random'>/dev/urandom</backend></rng>
  </devices>
</domain>"""


def read_domain(xml: str) -> tuple[Mark | None, str]:
    """Return a domain's mark, and its public host key. The key is empty until the domain has its disks."""
    root, path = fromstring(xml), f"metadata/{{{NAMESPACE}}}machine/{{{NAMESPACE}}}"
    return Mark.from_json(root.findtext(f"{path}mark", "")), root.findtext(f"{path}host-key", "")


def read_storage(xml: str) -> tuple[set[str], str]:
    """Return the files that a domain's disks use, and the pool in which `cluster` created its volumes, or ""."""
    root = fromstring(xml)
    files = {source.get("file", "") for source in root.findall("devices/disk//source")}
    return files - {""}, root.findtext(f"metadata/{{{NAMESPACE}}}machine/{{{NAMESPACE}}}pool", "")


def volume_xml(name: str, size: int, form: str) -> str:
    """Return a volume of `size` bytes that only its owner can read."""
    return (
        f"<volume><name>{name}</name><capacity unit='bytes'>{size}</capacity><allocation>0</allocation>"
        f"<target><format type='{form}'/><permissions><mode>0600</mode></permissions></target></volume>"
    )
