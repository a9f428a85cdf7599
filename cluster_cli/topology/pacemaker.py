"""The section `pacemaker` of the topology: resources that Pacemaker keeps running on one of several nodes."""

from contextlib import suppress
from ipaddress import ip_address
from typing import Annotated, Literal

from pydantic import BeforeValidator, Field, PlainSerializer

from cluster_cli.topology.backup_choice import BackupChoice
from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.drbd import Drbd
from cluster_cli.topology.fencing import Fencing
from cluster_cli.topology.fields import (
    AnyAddress,
    ConfigLines,
    DurationRange,
    IPAddress,
    Name,
    NodeName,
    Port,
    SecretName,
    TextFormat,
    duration_text,
    text_or_number,
)
from cluster_cli.topology.networks import SeparateNetworkName
from cluster_cli.topology.san import lun_device
from cluster_node.ceph.tools import image_device
from cluster_node.san.existing import DEVICE_PREFIX

ADDRESS_AGENT = "ocf:heartbeat:IPaddr2"
UNIT = r"[A-Za-z0-9_][A-Za-z0-9_.@-]*"


def option_text(value: object) -> str:
    """Return a value of YAML as Pacemaker writes it. Raises ValueError for anything but a line of text."""
    return str(value).lower() if isinstance(value, bool) else str(text_or_number(value))


AgentName = Annotated[
    str,
    TextFormat(
        rf"ocf:[\w.-]+:[\w.-]+|(systemd|service|lsb):{UNIT}",
        "a resource agent",
        "such as ocf:heartbeat:IPaddr2 or systemd:nginx",
    ),
]
UnitName = Annotated[str, TextFormat(UNIT, "a systemd unit", "such as nginx")]
OptionName = Annotated[str, TextFormat(r"[A-Za-z_][\w-]*", "an option's name", "such as migration-threshold", 80)]
OptionValue = Annotated[str | int | bool, BeforeValidator(option_text), Field(json_schema_extra={"examples": [3]})]
Options = dict[OptionName, OptionValue]
Score = Annotated[
    Annotated[str, TextFormat(r"[+-]?(INFINITY|[0-9]{1,7})", "a score", "a number, INFINITY or -INFINITY")],
    BeforeValidator(option_text, json_schema_input_type=int | str),
]
AbsolutePath = Annotated[
    str, TextFormat(r"(/[\w.@+-]+)+", "a directory", "an absolute path without a final slash, such as /srv/data")
]
Word = Annotated[str, TextFormat(r"[^\s-]\S*", "a value without spaces", "such as ext4")]
Token = Annotated[int, DurationRange("1s", "2m"), PlainSerializer(duration_text)]
Seconds = Annotated[int, DurationRange("0s", "1d"), PlainSerializer(duration_text)]
Role = Literal["Started", "Promoted", "Unpromoted"]
Action = Literal["start", "stop", "promote", "demote"]


class Operation(Model):
    """An action of a resource's agent."""

    name: Literal["monitor", Action, "notify", "reload", "migrate_to", "migrate_from"] = Field(
        description="Name of the action."
    )
    interval: Seconds | None = Field(
        default=None, description="Time between two runs. Default: 10s for `monitor`."
    )
    timeout: Seconds | None = Field(default=None, description="Time limit. Default: from `operation_defaults`.")
    role: Role | None = Field(default=None, description="The only role in which the action runs.")
    on_fail: Literal["ignore", "block", "stop", "demote", "restart", "fence", "standby"] | None = Field(
        default=None, description="What a failure causes. Default: `fence` for `stop`, and otherwise `restart`."
    )


class Resource(Model):
    """Something that an agent starts, stops and monitors."""

    agent: AgentName = Field(description="The agent, as `ocf:PROVIDER:TYPE` or `systemd:UNIT`.")
    params: Options = Field(default={}, description="Parameters of the agent.")
    secrets: dict[OptionName, SecretName] = Field(
        default={},
        description="Parameters that get the value of a secret, with that secret's name. Pacemaker keeps them out "
        "of its configuration and its logs.",
    )
    meta: Options = Field(default={}, description="Meta attributes, such as `resource-stickiness`.")
    operations: tuple[Operation, ...] = Field(
        default=(), description="Settings of the agent's actions. A `monitor` is added if there is none."
    )
    clone: Options | None = Field(
        default=None,
        description="Runs the resource on several nodes, with these meta attributes. Write `{}` for all nodes, or "
        "`{promotable: true}` for a clone with a promoted instance.",
    )


class Filesystem(Model):
    """A file system that is mounted only on the node that runs its group."""

    device: Word | None = Field(
        default=None,
        description="What to mount: a disk that the nodes share, or an NFS export. It is not formatted.",
    )
    drbd: Name | None = Field(default=None, description="The entry of `drbd` to mount, instead of `device`.")
    lun: Name | None = Field(
        default=None,
        description="The entry of `san.luns` to mount, instead of `device`. It is formatted if empty.",
    )
    rbd: Name | None = Field(default=None, description="The entry of `ceph.images` to mount, instead of `device`.")
    directory: AbsolutePath = Field(description="Mount point.")
    type: Word = Field(default="ext4", description="Type of the file system.")
    options: Word | None = Field(default=None, description="Mount options, separated by commas.")
    backup: BackupChoice = None

    @property
    def source(self) -> str | None:
        """Return what to mount, unless that is a resource of DRBD."""
        return lun_device(self.lun) if self.lun else image_device(self.rbd) if self.rbd else self.device


class ResourceGroup(Model):
    """Resources that run on the same node. They start in the order of these fields, and stop in reverse."""

    filesystem: Filesystem | None = Field(default=None, description="The file system with the group's data.")
    address: AnyAddress | None = Field(default=None, description="The address at which clients reach the group.")
    resources: tuple[Name, ...] = Field(default=(), description="Further members, from `pacemaker.resources`.")
    service: UnitName | None = Field(
        default=None, description="The systemd unit that serves the clients. It no longer starts at boot."
    )
    ports: tuple[Port, ...] = Field(
        default=(), description="TCP ports that the firewall opens for clients. Drills connect to the first."
    )
    nodes: tuple[NodeName, ...] = Field(default=(), description="Members that may run the group. Default: all.")
    meta: Options = Field(default={}, description="Meta attributes, such as `resource-stickiness`.")
    clone: Options | None = Field(
        default=None, description="Runs the group on several nodes, with these meta attributes."
    )


class Location(Model):
    """A preference of a resource for a node."""

    resource: Name = Field(description="A resource or a group.")
    node: NodeName = Field(description="The node.")
    score: Score = Field(description="Strength of the preference. `-INFINITY` forbids the node.")
    role: Role | None = Field(default=None, description="The only role to which this applies.")


class Colocation(Model):
    """A resource that runs, or must not run, on the node of another."""

    resource: Name = Field(description="The resource or group that follows.")
    with_resource: Name = Field(description="The resource or group that is placed first.")
    score: Score = Field(default="INFINITY", description="Strength. A negative score keeps them apart.")
    role: Role | None = Field(default=None, description="The only role of `resource` to which this applies.")
    with_role: Role | None = Field(default=None, description="The role that `with_resource` must have.")


class Order(Model):
    """An action that waits for another. The opposite actions happen in reverse."""

    first: Name = Field(description="The resource or group that acts first.")
    then: Name = Field(description="The resource or group that waits.")
    first_action: Action = Field(default="start", description="The action of `first`.")
    then_action: Action = Field(default="start", description="The action of `then`.")
    kind: Literal["Mandatory", "Optional", "Serialize"] = Field(
        default="Mandatory", description="Whether `then` needs `first`, or only waits if both act at once."
    )


class Constraints(Model):
    """Where and in which order resources run."""

    location: tuple[Location, ...] = Field(default=(), description="Preferences for nodes.")
    colocation: tuple[Colocation, ...] = Field(default=(), description="Resources that depend on another's node.")
    order: tuple[Order, ...] = Field(default=(), description="Actions that wait for others.")


class Pacemaker(Model):
    """Nodes that keep resources running, and fence a node before they take its resources over."""

    nodes: NodeList = Field(description="The members: three or more, or two with a `quorum_device`.")
    quorum_device: NodeName | None = Field(
        default=None, description="Another node, which decides between two equal halves of the members."
    )
    links: Annotated[tuple[Literal["cluster", SeparateNetworkName], ...], Field(min_length=1)] = Field(
        default=("cluster",),
        description="Networks over which Corosync talks. It uses the first that works. `cluster` is the main one.",
    )
    token: Token = Field(default=3000, description="Time after which Corosync gives up on a silent member.")
    corosync_config: ConfigLines | None = Field(default=None, description="Your own sections for corosync.conf.")
    fencing: Fencing = Field(default_factory=Fencing, description="How a member is switched off. It is required.")
    properties: Options = Field(default={}, description="Cluster properties, such as `no-quorum-policy`.")
    resource_defaults: Options = Field(
        default={},
        description="Meta attributes of all resources. Default: `resource-stickiness: 100`, "
        "`migration-threshold: 3` and `failure-timeout: 10min`.",
    )
    operation_defaults: Options = Field(
        default={}, description="Settings of all actions. Default: `timeout: 100s`."
    )
    drbd: dict[Name, Drbd] = Field(default={}, description="Replicated disks, by name.")
    resources: dict[Name, Resource] = Field(default={}, description="Resources, by name.")
    groups: dict[Name, ResourceGroup] = Field(default={}, description="Groups of resources, by name.")
    constraints: Constraints = Field(default_factory=Constraints, description="Where and when resources run.")

    @property
    def voters(self) -> tuple[str, ...]:
        """Return the members and the quorum device."""
        return (*self.nodes, *([self.quorum_device] if self.quorum_device else []))

    @property
    def moving_groups(self) -> dict[str, ResourceGroup]:
        """Return the groups that run on one node at a time."""
        return {name: group for name, group in self.groups.items() if group.clone is None}

    @property
    def lun_devices(self) -> dict[str, str]:
        """Return the device of each group whose file system is on a LUN of the section `san`."""
        sources = {name: group.filesystem.source for name, group in self.groups.items() if group.filesystem}
        return {name: source for name, source in sources.items() if source and source.startswith(DEVICE_PREFIX)}

    @property
    def addresses(self) -> dict[tuple[str, ...], IPAddress]:
        """Return the addresses that move between the members, by the path of their field."""
        found: dict[tuple[str, ...], IPAddress] = {
            ("pacemaker", "groups", name, "address"): group.address
            for name, group in self.groups.items()
            if group.address
        }
        for name, resource in self.resources.items():
            with suppress(KeyError, ValueError):
                if resource.agent == ADDRESS_AGENT:
                    found["pacemaker", "resources", name, "params", "ip"] = ip_address(resource.params["ip"])
        return found

    def nodes_of(self, group: ResourceGroup) -> tuple[str, ...]:
        """Return the members that may run a group."""
        disk = self.drbd.get(group.filesystem.drbd or "") if group.filesystem else None
        return group.nodes or (disk.nodes if disk else self.nodes)
