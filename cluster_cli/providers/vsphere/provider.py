"""Provide nodes as clones of a vSphere template. The call that clones a machine also gives it its mark."""

from collections.abc import Mapping, Sequence
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.providers.interface import RUNNING, Check, Notify
from cluster_cli.providers.virtual.extras import library_check
from cluster_cli.providers.virtual.guests import HostKeys
from cluster_cli.providers.virtual.hypervisor import Hypervisor
from cluster_cli.providers.virtual.machines import Found
from cluster_cli.providers.virtual.order import Mark, Order, machine_name
from cluster_cli.providers.vsphere.clone import (
    DISKS_KEY,
    HOST_KEY,
    MARK_KEY,
    added_disks,
    config_spec,
    instance_uuid,
)
from cluster_cli.providers.vsphere.rules import redundant_groups, rule_changes
from cluster_cli.providers.vsphere.session import Session
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.files import resolve_path

STATES = {"poweredOn": RUNNING, "poweredOff": "off", "suspended": "suspended"}


class VsphereMachines(Hypervisor):
    """The cluster's machines in one datacenter. The base classes describe the methods.

    Attributes:
        machines: The objects of the machines that `find` saw last, by node.
        foreign: The names of the other machines that it saw, if they begin with the cluster's name.
    """

    def __init__(self, workspace: Workspace) -> None:
        super().__init__(workspace)
        assert self.topology.vsphere  # validation requires it
        self.settings = settings = self.topology.vsphere
        authority = resolve_path(workspace.paths.topology, settings.authority) if settings.authority else None
        self.session = session = Session(settings, self.secret(settings.password), authority)
        self.vim = vim = session.vim
        self.machines: dict[str, Any] = {}
        self.foreign: set[str] = set()
        with session.trying("find the datacenter and its cluster"):
            root = session.content.rootFolder
            self.datacenter = session.named(root, vim.Datacenter, settings.datacenter, "vsphere.datacenter")
            hosts = self.datacenter.hostFolder
            self.compute = session.named(hosts, vim.ComputeResource, settings.cluster, "vsphere.cluster")

    @staticmethod
    def checks(name: str | None) -> list[Check]:
        return [library_check("pyVmomi", "vsphere")]

    def find(self) -> dict[str, Found]:
        found: dict[str, Found] = {}
        self.machines, self.foreign = {}, set()
        with self.session.trying("list the machines"):
            for name, machine in self.session.names(self.datacenter.vmFolder, self.vim.VirtualMachine):
                if not name.startswith(machine_name(self.topology, "")):
                    continue
                mark = Mark.from_json(extra_setting(machine, MARK_KEY))
                # A copy that somebody made has the mark, too, but not the name.
                if not mark or mark.owner != self.owner or name != machine_name(self.topology, mark.node):
                    self.foreign.add(name)
                elif mark.node in found:
                    message, hint = f"two machines are named {name}", "rename the one that is a copy"
                    raise ClusterError(message, where=self.settings.server, hint=hint)
                else:
                    found[mark.node] = Found(mark, STATES[machine.runtime.powerState])
                    self.machines[mark.node] = machine
        return found

    def machine(self, node: str) -> Any:
        """Return a node's machine. Raises ClusterError if it has none."""
        if node not in self.machines and node not in self.find():
            raise ClusterError(f"{node} has no machine", where=self.settings.server, hint="run `cluster up`")
        return self.machines[node]

    def host_keys(self, node: str) -> HostKeys:
        with self.session.trying(f"read the host key of {node}"):
            words = extra_setting(self.machine(node), HOST_KEY).split()
        return (" ".join(words),) if len(words) == 2 and words[0] == "ssh-ed25519" else ()

    def refuse_obstacles(self, nodes: Sequence[str], found: Mapping[str, Found]) -> None:
        for node in nodes:
            if (name := machine_name(self.topology, node)) in self.foreign:
                raise self.name_is_taken(name, self.settings.server)
            if node not in found and self.owner:
                self.refuse_moved_machine(node)
        with self.session.trying("find the template and the place for new machines"):
            for image in {self.topology.nodes[node].machine.image or "" for node in nodes}:
                self.resources(image)

    def refuse_moved_machine(self, node: str) -> None:
        """Raise ClusterError if a node's machine exists under another name, or in another datacenter."""
        with self.session.trying(f"search for the machine of {node}"):
            uuid = instance_uuid(self.owner, node)
            if machine := self.session.content.searchIndex.FindByUuid(None, uuid, True, True):
                raise ClusterError(
                    f"the machine of {node} was renamed or moved; no machine was created",
                    where=f"{self.settings.server}, {machine.name}",
                    hint=f"name it {machine_name(self.topology, node)} again, in {self.settings.datacenter}",
                )

    def resources(self, image: str) -> tuple[Any, Any, Any, Any]:
        """Return the template, the folder, the datastore and the network for a new machine."""
        session, vim, settings, place = self.session, self.vim, self.settings, self.datacenter
        return (
            session.at_path(place.vmFolder, image, vim.VirtualMachine, "machine.image"),
            session.at_path(place.vmFolder, settings.folder or "", vim.Folder, "vsphere.folder"),
            session.named(place.datastoreFolder, vim.Datastore, settings.datastore, "vsphere.datastore"),
            session.named(place.networkFolder, vim.Network, settings.network, "vsphere.network"),
        )

    def build(self, order: Order) -> None:
        with self.session.trying(f"create the machine {order.name}"):
            template, folder, datastore, network = self.resources(order.image)
            host = None if self.has_drs() else self.choose_host(order.node)
            location = self.vim.vm.RelocateSpec(pool=self.compute.resourcePool, datastore=datastore, host=host)
            config = config_spec(self.vim, order, template, network)
            spec = self.vim.vm.CloneSpec(location=location, config=config, powerOn=False, template=False)
            self.machines[order.node] = self.session.wait(template.CloneVM_Task(folder, order.name, spec))

    def has_drs(self) -> bool:
        """Return whether vCenter chooses the hosts."""
        is_cluster = isinstance(self.compute, self.vim.ClusterComputeResource)
        return is_cluster and bool(self.compute.configurationEx.drsConfig.enabled)

    def choose_host(self, node: str) -> Any:
        """Return the usable host with the fewest nodes of the same services, and then the fewest machines."""
        peers = {peer for nodes in redundant_groups(self.topology).values() if node in nodes for peer in nodes}
        used = [machine.runtime.host for peer, machine in self.machines.items() if peer in peers]
        hosts = [host for host in self.compute.host if host.runtime.connectionState == "connected"]
        usable = [host for host in hosts if not host.runtime.inMaintenanceMode]
        return min(usable, key=lambda host: (used.count(host), len(host.vm)), default=None)

    def plan_rules(self) -> tuple[list[tuple[str, Any]], list[str]]:
        """Return the changes of this cluster's rules, and the services with more nodes than hosts."""
        if not self.owner or not isinstance(self.compute, self.vim.ClusterComputeResource):
            return [], []
        self.find()
        suffix, host_count, wanted, too_large = f" ({self.owner[:8]})", len(self.compute.host), {}, []
        for name, nodes in redundant_groups(self.topology).items() if self.settings.anti_affinity else ():
            machines = [self.machines[node] for node in nodes if node in self.machines]
            if len(machines) > host_count:  # DRS would refuse to start the last machine
                too_large.append(name)
            elif len(machines) > 1:
                wanted[f"{self.topology.name}: {name}"[:68] + suffix] = machines
        own = [rule for rule in self.compute.configurationEx.rule if (rule.name or "").endswith(suffix)]
        return list(rule_changes(self.vim, own, wanted)), too_large

    def other_changes(self) -> list[str]:
        with self.session.trying("read the anti-affinity rules"):
            return [text for text, _ in self.plan_rules()[0]]

    def arrange(self, notify: Notify) -> None:
        hint = "allow the user to modify the compute cluster, or set `vsphere.anti_affinity: false`"
        with self.session.trying("change the anti-affinity rules", hint):
            changes, too_large = self.plan_rules()
            for name in too_large:
                notify("", f"{name} has more nodes than there are hosts, so it has no anti-affinity rule")
            for text, change in changes:
                notify("", text)
                spec = self.vim.cluster.ConfigSpecEx(rulesSpec=[change])
                self.session.wait(self.compute.ReconfigureComputeResource_Task(spec, True))

    def start(self, node: str) -> None:
        with self.session.trying(f"start {node}"):
            if self.machine(node).runtime.powerState != "poweredOn":
                self.session.wait(self.machine(node).PowerOnVM_Task())

    def request_shutdown(self, node: str) -> bool:
        with self.session.trying(f"shut {node} down"):
            try:
                self.machine(node).ShutdownGuest()
            except (self.vim.fault.ToolsUnavailable, self.vim.fault.InvalidState):
                return False
        return True

    def power_off(self, node: str) -> None:
        with self.session.trying(f"switch {node} off"):
            if self.machine(node).runtime.powerState != "poweredOff":
                self.session.wait(self.machine(node).PowerOffVM_Task())

    def erase(self, node: str) -> None:
        with self.session.trying(f"delete the machine of {node}"):
            self.detach_added_disks(self.machine(node))
            self.session.wait(self.machine(node).Destroy_Task())
        del self.machines[node]

    def detach_added_disks(self, machine: Any) -> None:
        """Detach the disks that others have attached, because vSphere deletes all disks with their machine."""
        if not (disks := added_disks(self.vim, machine, extra_setting(machine, DISKS_KEY))):
            return
        if machine.layoutEx.snapshot:
            raise ClusterError(
                f"{machine.name} was not deleted, because its snapshots hold disks that somebody added",
                where=", ".join(disk.backing.fileName for disk in disks),
                hint="delete its snapshots, then repeat the command",
            )
        changes = [self.vim.vm.device.VirtualDeviceSpec(operation="remove", device=disk) for disk in disks]
        self.session.wait(machine.ReconfigVM_Task(self.vim.vm.ConfigSpec(deviceChange=changes)))


def extra_setting(machine: Any, key: str) -> str:
    """Return an advanced setting of a machine, or "". A machine that is still being cloned has none."""
    config = machine.config
    return {item.key: str(item.value) for item in (config.extraConfig if config else ())}.get(key, "")
