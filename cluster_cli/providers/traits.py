"""List the providers, and describe each by its traits.

Code outside this folder asks for a trait (`topology.traits`), never for a provider's name. Every layer may import
this module, so it imports none of them. The code that acts on nodes is loaded on demand by `providers.loading`.
"""

from collections.abc import Callable
from dataclasses import dataclass
from pkgutil import resolve_name
from typing import TYPE_CHECKING, Literal


@dataclass(frozen=True, kw_only=True)
class Traits:
    """What a provider does, and what its nodes are like. The defaults describe production machines of the user.

    Attributes:
        implementation: The provider's subclass of `Provider`, as "module:class".
        noun: What messages call a cluster of this provider.
        creates_nodes: `up` creates missing nodes. Removing a node, or the cluster, destroys machines and data.
        disposable: The nodes hold nothing of value. Drills need no consent, the secrets get no stored copy, and
            `up` does not look for services in use.
        on_this_machine: The nodes use the processors of the control machine, and their traffic stays on it.
        shares_kernel: Given the topology and a node, returns whether the node uses the kernel of the control
            machine, and so its clock and disk.
        chooses_kernels: A node can have its own kernel, with `kernel: own` or because a service needs one.
        has_power_switch: The provider can cut a node's power, and start the node again.
        emulates_controllers: The provider emulates an IPMI controller for each node that Pacemaker may fence.
        assigns_addresses: A node without an address in the topology gets a free one of the subnet.
        creates_networks: The provider creates IPv4 networks and the nodes' interfaces. The control machine is the
            gateway, with the first address of each network.
        sets_up_ssh: The provider authorises the cluster's own key on the nodes.
        reports_host_keys: The provider learns all host keys, so a run accepts none at its first contact.
        builds_images: The provider builds the nodes' images, as `lab.release` or `lab.image` says. A node gets a
            new release by being replaced.
        simulates_sites: The links between sites can be slowed down (`lab.distance`) and cut.
        section: The topology's section with the settings of a provider that creates virtual machines.
        needs_image: Every node needs `machine.image`.
    """

    implementation: str
    noun: str = "cluster"
    creates_nodes: bool = False
    disposable: bool = False
    on_this_machine: bool = False
    shares_kernel: Callable[[object, str], bool] = lambda _topology, _node: False
    chooses_kernels: bool = False
    has_power_switch: bool = False
    emulates_controllers: bool = False
    assigns_addresses: bool = False
    creates_networks: bool = False
    sets_up_ssh: bool = False
    reports_host_keys: bool = False
    builds_images: bool = False
    simulates_sites: bool = False
    section: str = ""
    needs_image: bool = False


def is_plain_container(topology: object, node: str) -> bool:
    """Return whether a lab node has no kernel of its own. That depends on the services, which are loaded here."""
    return bool(resolve_name("cluster_cli.providers.containers.guests.guest:shares_kernel")(topology, node))


CONTAINERS = Traits(
    implementation="cluster_cli.providers.containers.provider:Containers",
    noun="lab",
    creates_nodes=True,
    disposable=True,
    on_this_machine=True,
    shares_kernel=is_plain_container,
    chooses_kernels=True,
    has_power_switch=True,
    emulates_controllers=True,
    assigns_addresses=True,
    creates_networks=True,
    sets_up_ssh=True,
    reports_host_keys=True,
    builds_images=True,
    simulates_sites=True,
)
EXISTING = Traits(implementation="cluster_cli.providers.existing.provider:ExistingMachines")


def virtual_machines(folder: str, class_name: str, *, is_hypervisor: bool = True) -> Traits:
    """Return the traits of a provider that is built on `providers.virtual`. Its section has its folder's name."""
    return Traits(
        implementation=f"cluster_cli.providers.{folder}.provider:{class_name}",
        creates_nodes=True,
        has_power_switch=is_hypervisor,
        assigns_addresses=True,
        sets_up_ssh=True,
        reports_host_keys=True,
        section=folder,
        needs_image=is_hypervisor,
    )


PROVIDERS = {  # by the value of `provider`
    "podman": CONTAINERS,
    "docker": CONTAINERS,
    "existing": EXISTING,
    "libvirt": virtual_machines("libvirt", "LibvirtMachines"),
    "vsphere": virtual_machines("vsphere", "VsphereMachines"),
    "opentofu": virtual_machines("opentofu", "ModuleMachines", is_hypervisor=False),
}
OWN_MACHINES = "existing"  # the default provider, and that of adopted and imported machines
CONTAINER_ENGINES = [name for name, traits in PROVIDERS.items() if traits is CONTAINERS]

if TYPE_CHECKING:
    ProviderName = str
else:
    ProviderName = Literal[*PROVIDERS]
