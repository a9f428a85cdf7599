"""The types of the status document, which `cluster status -o json` prints (docs/reference/status.md)."""

from typing import NotRequired, TypedDict, cast


class SystemRow(TypedDict, total=False):
    """The figures of a node's operating system. They are absent if the node is unreachable."""

    load: float
    uptime_seconds: int
    disk_percent: int
    needs_reboot: bool


class NodeRow(SystemRow):
    """A node's entry in the status document."""

    address: str
    addresses: dict[str, str]
    roles: list[str]
    reachable: bool
    why: str
    units: dict[str, str]
    pending_units: list[str]
    unanswered: list[str]
    failed_units: list[str]
    drained: bool


class VirtualIpRow(TypedDict):
    """The nodes that hold a virtual IP, and those that could not be asked."""

    load_balancer: str
    prefer: str | None
    holders: list[str]
    unknown: list[str]


class WriterRow(TypedDict, total=False):
    """What other code may read in the entry of any service in which a single node accepts the writes."""

    primary: str | None
    writable: bool
    fenced: bool
    read_only_site: bool
    unknown: list[str]
    seen_up: list[str] | None


class Change(TypedDict):
    """A difference between two documents. `kind` is "worse", "better" or "moved"."""

    kind: str
    what: str


class Document(TypedDict):
    """The keys that belong to no single service. `Status.of` returns the part of a service."""

    schema_version: int
    cluster: str
    at: str
    at_work: dict[str, str | int] | None
    nodes: dict[str, NodeRow]
    virtual_ips: dict[str, VirtualIpRow]
    problems: list[str]
    next: list[str]
    healthy: bool
    removed_nodes: NotRequired[list[str]]
    no_backup: NotRequired[list[dict[str, str]]]
    drills: NotRequired[list[dict[str, str]]]
    changes: NotRequired[list[Change] | None]


def node_reachability(document: Document) -> dict[str, bool]:
    """Return for each node whether it is reachable."""
    return {name: row["reachable"] for name, row in document["nodes"].items()}


def writer_row(document: Document, part: str, name: str) -> WriterRow:
    """Return the entry of a service in which a single node accepts the writes."""
    return cast("dict[str, dict[str, WriterRow]]", document)[part][name]
