"""The targets and test clients of `cluster drill`, which injects faults into services and measures the effect."""

from collections.abc import Callable, Mapping, Sized
from dataclasses import dataclass, field
from typing import Any

from cluster_cli.contract.document import Document
from cluster_cli.contract.members import Members
from cluster_cli.topology.fields import url_host

DRILL_FOLDER = ".cluster-drill"  # in the root of a file system
MIN_VOTERS = 3  # the smallest number of voting nodes that tolerates the failure of one node


def too_few_voters(voters: Sized, kind: str) -> str:
    """Return a message if there are too few voting nodes to tolerate one failure; otherwise an empty string.

    Args:
        kind: The noun for the voters in the message, for example "nodes".
    """
    return "" if len(voters) >= MIN_VOTERS else f"it has fewer than three voting {kind}"


@dataclass(frozen=True, eq=False)
class DrillClient:
    """A program that uses a service during drills, as the service's real clients do.

    Attributes:
        name: The name in the results, for example "cache sessions". The first word is the kind of client.
        program: The module in `cluster_node`, for example "redis.drill". See `cluster_node.drill.clients`.
        settings: The settings of the program. It also gets the root certificate of the cluster's CA.
        secrets: Further settings whose values are secrets, as {setting: name of the secret}.
        nodes: The nodes that can run the client, as root. It then runs only in the drills of the targets that it
            uses. If there are none, it runs in all drills, on the control machine or the node of `--clients-on`.
        follows_service: Whether the client runs on all of `nodes`, and reports only where the service is active.
        driver_nodes: The only nodes that have the Python driver that the program needs; empty if it needs none.
        writes: Whether the client writes numbered entries. Each acknowledged entry must exist after the drill.
        copies: The nodes that must each have all entries. The program reads the entries on each of them. If there
            are none, it reads them once, where it wrote them.
        catch_up_seconds: How long to wait for further entries to reach a copy that lacks some.
        start_seconds: How much longer than other clients this one may need for its first successful request.
        in_order: Whether the entries reach a copy in the order of their numbers.
        lasting: Whether the entries stay until they are removed. They are then removed even if the drill is
            killed.
        control: A module in `cluster_cli.control`, if the program alone cannot prepare, read or remove the
            entries. Its class `DrillControl` extends `ClientControl` of drill_client.py.
        balancer: The load balancer through which the client connects; empty if there is none.
        servers: The servers of other services that answer the client's requests, as (node, port).
        bypassed_on: The nodes that have the client's address themselves, and so would answer their own requests.
    """

    name: str
    program: str
    settings: Mapping[str, Any] = field(default_factory=dict)
    secrets: Mapping[str, str] = field(default_factory=dict)
    nodes: tuple[str, ...] = ()
    follows_service: bool = False
    driver_nodes: tuple[str, ...] = ()
    writes: bool = False
    copies: tuple[str, ...] = ()
    catch_up_seconds: float = 60.0
    start_seconds: float = 0.0
    in_order: bool = False
    lasting: bool = False
    control: str = ""
    balancer: str = ""
    servers: tuple[tuple[str, int], ...] = ()
    bypassed_on: tuple[str, ...] = ()

    def uses(self, target: "DrillTarget") -> bool:
        """Return whether this client's results show if a target has survived a fault."""
        return (
            any(client.name == self.name for client in target.clients)
            or bool(self.balancer and self.balancer == target.balancer)
            or any((node, target.port) in self.servers for node in target.nodes)
        )


def web_client(name: str, scheme: str, address: str, port: int, **settings: object) -> DrillClient:
    """Return a client that keeps sending requests. `cluster_node.drill.web` describes the settings."""
    location = url_host(address) + ("" if (scheme, port) in (("http", 80), ("https", 443)) else f":{port}")
    values = {"scheme": scheme, "address": address, "port": port, "host": address, **settings}
    return DrillClient(f"{name} at {location}", "drill.web", values)


def group_files_client(group: str, directory: str, nodes: tuple[str, ...]) -> DrillClient:
    """Return the client that writes to the file system of a group of Pacemaker, on the node that has it."""
    return DrillClient(
        f"files of group {group}",
        "pacemaker.drill",
        {"group": group, "folder": f"{directory}/{DRILL_FOLDER}"},
        nodes=nodes,
        follows_service=True,
        writes=True,
        lasting=True,
        catch_up_seconds=10,
        control="pacemaker.drill",
    )


@dataclass(frozen=True)
class DrillTarget:
    """A service into whose nodes a drill can inject faults.

    Attributes:
        name: The name in the format "KIND/NAME", for example "database/main".
        members: The service's groups of nodes. Faults are injected into the nodes of the first group.
        unit: The systemd unit of the service's server; empty if it has none.
        port: The port of the server; 0 if it has none.
        clients: The test clients of the service.
        needs_no_client: Whether a drill passes on the health of the cluster alone. Otherwise, its verdict is
            `unmeasured` unless a client that uses the target was measured.
        balancer: The name of the load balancer, if the target is one or is a part of one.
        leader: Returns the node whose failure clients notice most, according to the status document. It is needed
            only if `members` tell neither a primary nor the holder of a virtual IP.
        control: A module in `cluster_cli.control`, if the service has faults of its own. Its `FAULTS` lists them
            (see faults.py there). It can also have a context manager `checking(run, target, stage)`, which
            surrounds each drill and yields a list for the reasons why the drill fails.
        needs_force: Why the service does not tolerate the failure of a node; empty if it does. If a reason is
            given, the service's drills need `--force`.
        not_survived: The faults that the service does not tolerate, as {name of the fault: reason}.
        takeover_seconds: How long the service waits for a silent node by its settings, before another takes over.
            A fault lasts that much longer. Leave it 0 if the wait is a few seconds at most.
        restarts_nodes: Whether the service itself starts a failed node again, so that a fault can end early.
        only_process: Whether to skip the faults that affect a whole node or its network.
        only_node: The one node that gets the faults, if the target has none but those of `control`.
        clients_wait: Whether the service's clients queue their data until one of its nodes is available again. If
            so, the service tolerates the failure of all its nodes.
        data: The directory with the service's data; empty if it writes none.
        self_contained: Whether all of a database server's files are in `data`. If so, a drill can hide those
            files to simulate lost or corrupted data.
        copies_data: Whether a node that has lost its data fetches a new copy automatically, and at least two
            other nodes still have the data.
        relays_messages: Whether two nodes that cannot reach each other can still communicate through a third node.
        waits_for_replica: Whether a primary acknowledges writes only after a replica has confirmed them.
        configuration: The configuration file, which a drill can corrupt; empty if there is none.
        certificate: The name of the certificate that clients verify; empty if there is none.
        job: The systemd unit of a job that a drill can start and kill, such as a backup; empty if there is none.
        restores_rows: Whether the job backs up a database. If so, a drill can restore deleted rows.
        file_nodes: The nodes whose files the job backs up; empty if it backs up a database or snapshots.
        key: The file with the job's key, or with the service's secrets; empty if there is none.
        repository: For each node, the directory of the restic repository to which the job writes.
        bucket_key: The file with the S3 bucket's access key; empty unless all nodes write to a bucket.
        bucket_authority: The CA file for the bucket's certificate; empty unless every node has such a file.
    """

    name: str
    members: tuple[Members, ...]
    unit: str
    port: int
    clients: tuple[DrillClient, ...] = ()
    needs_no_client: bool = False
    balancer: str = ""
    leader: Callable[[Document], str | None] | None = None
    control: str = ""
    needs_force: str = ""
    not_survived: Mapping[str, str] = field(default_factory=dict, hash=False)
    takeover_seconds: int = 0
    restarts_nodes: bool = False
    only_process: bool = False
    only_node: str = ""
    clients_wait: bool = False
    data: str = ""
    self_contained: bool = False
    copies_data: bool = False
    relays_messages: bool = False
    waits_for_replica: bool = False
    configuration: str = ""
    certificate: str = ""
    job: str = ""
    restores_rows: bool = False
    file_nodes: tuple[str, ...] = ()
    key: str = ""
    repository: Mapping[str, str] = field(default_factory=dict, hash=False)
    bucket_key: str = ""
    bucket_authority: str = ""

    @property
    def kind(self) -> str:
        """Return the kind of service, for example "database"."""
        return self.name.partition("/")[0]

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the nodes into which faults can be injected."""
        return (self.only_node,) if self.only_node else self.members[0].nodes

    @property
    def tolerated_failures(self) -> int:
        """Return how many simultaneous node failures the service tolerates."""
        return len(self.nodes) if self.clients_wait else min(group.tolerated_failures for group in self.members)

    def active_node(self, document: Document) -> str | None:
        """Return the single node that serves clients, according to the status document; None if several do."""
        return (self.leader or self.members[0].active_node)(document)
