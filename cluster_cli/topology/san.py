"""The section `san` of the topology: LUNs that nodes reach by iSCSI, over several paths."""

import hashlib
from typing import Annotated, Literal

from pydantic import Field

from cluster_cli.topology.base import Model
from cluster_cli.topology.fencing import Login
from cluster_cli.topology.fields import Address, ConfigLines, Name, NodeName, Port, SecretName, Size, TextFormat
from cluster_cli.topology.mounts import FilesystemSettings, MountPoint
from cluster_cli.topology.networks import SeparateNetworkName
from cluster_node.san.existing import DEVICE_PREFIX

PORT = 3260
Iqn = Annotated[
    str,
    TextFormat(
        r"iqn\.[0-9]{4}-[01][0-9]\.[a-z0-9-]+\.[A-Za-z0-9.:-]+",
        "an iSCSI name",
        "such as iqn.2001-05.com.example:a",
        223,
    ),
    Field(json_schema_extra={"examples": ["iqn.2001-05.com.example:array"]}),
]
Wwid = Annotated[
    str,
    TextFormat(r"[0-9A-Za-z][0-9A-Za-z_.-]{15,}", "a WWID", "as `multipath -ll` shows it, in quotes", 127),
    Field(json_schema_extra={"examples": ["3600a098038303053453f463045727a6b"]}),
]
RecordKey = Annotated[
    str, TextFormat(r"node\.[A-Za-z0-9_.\[\]]+", "a setting of iscsid.conf", "such as node.session.queue_depth")
]
RecordValue = Annotated[
    str, TextFormat(r"[\w.,-]+", "a value of iscsid.conf", "a number or a word, such as CRC32C")
]


def lun_device(name: str) -> str:
    """Return the block device of a LUN on the nodes."""
    return DEVICE_PREFIX + name


def reservation_key(node: str) -> str:
    """Return a node's key for SCSI reservations. fence_mpath needs it in hexadecimal, without a leading zero."""
    return "c" + hashlib.sha256(node.encode()).hexdigest()[:11]


class SanTarget(Model):
    """A target that `cluster` sets up. It keeps each LUN in a file in /var/lib/cluster-san."""

    node: NodeName = Field(description="The node. While it is down, all users of its LUNs wait.")
    networks: Annotated[tuple[Literal["cluster", SeparateNetworkName], ...], Field(min_length=2)] = Field(
        default=("storage", "cluster"), description="One network for each path. `cluster` is the main one."
    )


class SanArray(Model):
    """An existing array. Create the LUNs there, and allow the nodes' initiator names to use them."""

    iqn: Iqn = Field(description="Name of the array's target.")
    portals: Annotated[tuple[Address, ...], Field(min_length=2, max_length=8)] = Field(
        description="One address of the target for each path."
    )
    port: Port = Field(default=PORT, description="Port of the portals.")
    user: Login = Field(description="CHAP user with which the nodes log in.")
    password: SecretName = Field(description="Name of the secret with that user's password.")
    target_user: Login | None = Field(default=None, description="CHAP user of the array itself, for mutual CHAP.")
    target_password: SecretName | None = Field(default=None, description="Name of the secret with its password.")


class LunMount(FilesystemSettings):
    """The one node that mounts a LUN."""

    node: NodeName = Field(description="The node.")
    directory: MountPoint = Field(description="Mount point. It must be empty.")


class Lun(Model):
    """A disk of the SAN. It appears as `/dev/mapper/san-NAME`."""

    size: Size | None = Field(default=None, description="Size of a LUN of `target`. It cannot change later.")
    wwid: Wwid | None = Field(default=None, description="Worldwide ID of a LUN of `array`.")
    mount: LunMount | None = Field(
        default=None,
        description="Gives the LUN to one node. Without it, the members of Pacemaker share the LUN, for a "
        "group's `filesystem` or for sbd.",
    )


class San(Model):
    """Disks that nodes reach by iSCSI, with CHAP and multipath. It has either a `target` or an `array`."""

    target: SanTarget | None = Field(default=None, description="A target that `cluster` sets up.")
    array: SanArray | None = Field(default=None, description="An existing array.")
    luns: Annotated[dict[Name, Lun], Field(min_length=1)] = Field(description="The LUNs, by name.")
    initiators: dict[NodeName, Iqn] = Field(
        default={},
        description="Name with which a node logs in. Default: `iqn.2005-03.org.open-iscsi:CLUSTER.NODE`.",
    )
    iscsi_options: dict[RecordKey, Annotated[int, Field(strict=True)] | RecordValue] = Field(
        default={},
        description="Your own settings of iscsid.conf, such as `node.session.queue_depth: 64`. They apply from "
        "the next login.",
    )
    multipath_config: ConfigLines | None = Field(
        default=None, description="Your own sections for multipath.conf, such as the `devices` of your array."
    )

    @property
    def kept_on(self) -> tuple[tuple[str, ...], ...]:
        """The groups of nodes without which the data is lost. An array is no node."""
        return ((self.target.node,),) if self.target else ()
