"""Define the devices with which Pacemaker fences a node that it cannot reach or stop."""

from typing import Annotated, Literal

from pydantic import Field, PlainSerializer

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import (
    DurationRange,
    Name,
    NodeName,
    Package,
    Port,
    SecretName,
    ServerAddress,
    Setting,
    TextFormat,
    duration_text,
)

AgentName = Annotated[str, TextFormat(r"fence_[a-z0-9_]+", "a fence agent", "such as fence_virsh", 60)]
Parameter = Annotated[str, TextFormat(r"[a-z][a-z0-9_]*", "a parameter's name", "such as power_wait", 60)]
Login = Annotated[str, TextFormat(r"[A-Za-z0-9_.@\\-]+", "a user name", "such as fence", 64)]
Plug = Annotated[str, TextFormat(r"[A-Za-z0-9_.,/+@-]+", "a plug", "such as vm-node1, or a quoted number")]
DevicePath = Annotated[
    str, TextFormat(r"/dev/[A-Za-z0-9_./:+@-]+", "a device", "such as /dev/watchdog or /dev/disk/by-id/wwn-0x60")
]
FenceDelay = Annotated[int, DurationRange("0s", "2m"), PlainSerializer(duration_text)]
WatchdogTimeout = Annotated[int, DurationRange("3s", "2m"), PlainSerializer(duration_text)]
Level = Annotated[tuple[Name, ...], Field(min_length=1)]


class Controller(Model):
    """The management controller of one node."""

    address: ServerAddress = Field(description="Address or name of the controller.")
    port: Port | None = Field(default=None, description="Port. Default: 623 for IPMI, and 443 for Redfish.")
    user: Login | None = Field(default=None, description="User, if it differs for this controller.")
    password: SecretName | None = Field(
        default=None, description="Name of the secret with the password, if it differs for this controller."
    )
    options: dict[Parameter, Setting] = Field(
        default={}, description="Parameters that differ for this controller."
    )


class Controllers(Model):
    """Management controllers, each of which switches the power of one node."""

    nodes: dict[NodeName, Controller] = Field(
        default={},
        description="The controller of each node. A lab ignores all fields of `ipmi`, and emulates a controller "
        "for every member.",
    )
    user: Login | None = Field(default=None, description="User of the controllers.")
    password: SecretName | None = Field(default=None, description="Name of the secret with the user's password.")
    options: dict[Parameter, Setting] = Field(
        default={},
        description="Further parameters of the agent, such as `cipher` for IPMI or `systems_uri` for Redfish.",
    )


class Sbd(Model):
    """Fencing by a watchdog, which resets a node that has lost its quorum or was told to reset."""

    watchdog: DevicePath | None = Field(
        default=None,
        description="Watchdog device. Default: `/dev/watchdog`. A lab ignores it, and uses the kernel's softdog.",
    )
    softdog: bool = Field(
        default=False,
        description="Whether to load the kernel's software watchdog, on machines without a real one. It cannot "
        "reset a machine whose kernel hangs or is paused.",
    )
    disks: Annotated[tuple[DevicePath, ...], Field(max_length=3)] = Field(
        default=(),
        description="One to three disks that all members share, through which they tell each other to reset. "
        "A disk must be empty, or already belong to sbd. Without disks, only the loss of quorum resets a node.",
    )
    timeout: WatchdogTimeout = Field(
        default=5000,
        description="Time after which the watchdog resets the node. The other nodes wait twice as long.",
    )


class Agent(Model):
    """A fence device with any agent."""

    agent: AgentName = Field(description="Name of the fence agent.")
    nodes: tuple[NodeName, ...] = Field(
        default=(), description="Nodes that the device can fence. Default: those in `plugs`."
    )
    plugs: dict[NodeName, Plug] = Field(
        default={},
        description="What the device calls each node, such as an outlet or a virtual machine. Default: the "
        "node's name.",
    )
    options: dict[Parameter, Setting] = Field(default={}, description="Parameters of the agent.")
    secrets: dict[Parameter, SecretName] = Field(
        default={}, description="Parameters that get the value of a secret, with that secret's name."
    )
    packages: tuple[Package, ...] = Field(
        default=(), description="Packages that provide the agent. Default: the system's package of that agent."
    )


class Fencing(Model):
    """The fence devices. Every member needs at least one."""

    ipmi: Controllers | None = Field(default=None, description="Management controllers that speak IPMI.")
    redfish: Controllers | None = Field(default=None, description="Management controllers that speak Redfish.")
    sbd: Sbd | None = Field(default=None, description="A watchdog on every member, with or without shared disks.")
    scsi: bool = Field(
        default=False,
        description="Whether SCSI reservations lock a member out of the groups' LUNs of the section `san`.",
    )
    agents: dict[Name, Agent] = Field(default={}, description="Devices with any other fence agent, by name.")
    levels: Annotated[tuple[Level, ...], Field(max_length=9)] = Field(
        default=(),
        description="Order in which devices are tried, such as `[[ipmi], [pdu-a, pdu-b]]`. All devices of a "
        "level must succeed, or else the next level is tried. Required if a node has several devices.",
    )
    action: Literal["reboot", "off"] = Field(
        default="reboot", description="Whether a fenced node starts again, or stays off."
    )
    delay: FenceDelay | None = Field(
        default=None,
        description="Head start of the node that runs more resources, when two nodes want to fence each other. "
        "Default: none, because only the side with the quorum fences.",
    )
