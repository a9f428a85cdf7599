"""What goes into Pacemaker's configuration, the CIB. All names are IDs in the CIB."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

Options = Mapping[str, object]
INFINITY = "INFINITY"


@dataclass(frozen=True)
class Primitive:
    """A resource.

    Attributes:
        agent: Such as "ocf:heartbeat:IPaddr2", "systemd:nginx" or "stonith:fence_ipmilan".
        secrets: The name of a secret, by parameter. The role `pacemaker` writes the value to a file on each
            member, as cibsecret(8) does. The CIB only refers to that file.
        operations: The attributes of each `op`, such as {"name": "monitor", "interval": "10s"}.
        clone: The meta attributes of the clone `clone_id(id)` around the resource; None if it is not cloned.
    """

    id: str
    agent: str
    params: Options = field(default_factory=dict)
    secrets: Mapping[str, str] = field(default_factory=dict)
    meta: Options = field(default_factory=dict)
    operations: Sequence[Options] = ()
    clone: Options | None = None


@dataclass(frozen=True)
class Group:
    """Resources that run on one node, in this order."""

    id: str
    members: Sequence[Primitive]
    meta: Options = field(default_factory=dict)
    clone: Options | None = None


@dataclass(frozen=True)
class Location:
    """A preference of a resource for a node. With `discovery` "never", the node need not have the agent."""

    resource: str
    node: str
    score: str
    role: str | None = None
    discovery: str | None = None


@dataclass(frozen=True)
class Colocation:
    """A resource that follows another."""

    resource: str
    with_resource: str
    score: str = INFINITY
    role: str | None = None
    with_role: str | None = None


@dataclass(frozen=True)
class Order:
    """An action that waits for another."""

    first: str
    then: str
    first_action: str = "start"
    then_action: str = "start"
    kind: str = "Mandatory"


@dataclass(frozen=True)
class Level:
    """A fencing level: devices that must all succeed. A node's levels are tried from `index` 1 on."""

    node: str
    index: int
    devices: Sequence[str]


@dataclass(frozen=True)
class Part:
    """A part of the configuration. A constraint that names a cloned resource applies to its clone."""

    resources: Sequence[Primitive | Group] = ()
    constraints: Sequence[Location | Colocation | Order] = ()
    levels: Sequence[Level] = ()
    properties: Options = field(default_factory=dict)

    def __add__(self, other: "Part") -> "Part":
        return Part(
            (*self.resources, *other.resources),
            (*self.constraints, *other.constraints),
            (*self.levels, *other.levels),
            {**self.properties, **other.properties},
        )

    @property
    def primitives(self) -> list[Primitive]:
        """Return all resources, with the members of groups."""
        return [row for item in self.resources for row in (item.members if isinstance(item, Group) else [item])]


def clone_id(resource: str) -> str:
    """Return the ID of the clone around a resource."""
    return f"{resource}-clone"
