"""The ports, certificates, secrets and metrics that services declare in addition to their Ansible roles."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, field
from typing import Literal

from cluster_cli.topology.fields import IPAddress
from cluster_cli.topology.model import Topology
from cluster_cli.topology.port_ranges import common_ports
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.sources import Sources


@dataclass(frozen=True)
class Listener:
    """A port, or a range of ports, on which a program listens on a node.

    Listeners are used to generate the firewall rules, and to detect port conflicts.

    Attributes:
        path: The field of the topology that sets the port.
        port: The port, or the first port of a range.
        description: The name of the service, for messages.
        process: The name of the process, as ss(8) shows it. It is empty for software that `cluster` does not
            manage; such software might not be running.
        sources: The networks that may connect to the port; empty if the port is only used over loopback.
        address: The address that the program listens on; None for all addresses of the node.
        rate_limited: Whether the firewall limits the rate of new connections from each source address.
        destination: For a program that listens on several addresses, the only address that `sources` may use.
        needs_resets: Whether the program hangs on a connection that the other end has already dropped. If so, the
            firewalls on the service's other nodes answer the packets of such a connection with a TCP reset, which
            tells the program that the connection is closed.
        last_port: The last port of a range; None for a single port. The program may use any ports of its range,
            or none of them.
        forwarded: Whether the node forwards TCP, UDP and SCTP for these ports to containers, past its usual
            filter. The firewall then drops what no other listener opens.
        widened_by: The field of the topology with which users admit further clients. If it is set, `up` asks
            before it shuts out a client that is connected.
        accounts: For a port that demands no credential, the only accounts of nodes that may connect to it,
            besides root. None admits all accounts. The firewall enforces this.
        moved_by: The field with which users give it another port, if that is not `path`.
    """

    path: FieldPath
    node: str
    port: int
    description: str
    process: str
    sources: Sources
    address: IPAddress | None = None
    protocol: Literal["tcp", "udp"] = "tcp"
    rate_limited: bool = False
    destination: IPAddress | None = None
    needs_resets: bool = False
    last_port: int | None = None
    forwarded: bool = False
    widened_by: str = ""
    accounts: tuple[str, ...] | None = None
    moved_by: str = ""

    @property
    def ports(self) -> range:
        """Return all ports of the listener."""
        return range(self.port, (self.last_port or self.port) + 1)

    @property
    def is_managed(self) -> bool:
        """Return whether `cluster` manages the program."""
        return self.process != ""

    def conflicts_with(self, other: "Listener") -> bool:
        """Return whether this listener and `other` conflict, because they share a port and an address.

        Two load balancers on one node do not count here, because a separate validation rule reports that case.
        A scrape target conflicts with nothing, because it may be a page of another program, such as a web server.
        """
        if (self.node, self.protocol) != (other.node, other.protocol) or not common_ports(self.ports, other.ports):
            return False
        if self.path[0] == other.path[0] == "load_balancers" and self.path[1] != other.path[1]:
            return False
        if ("monitoring", "targets") in (self.path[:2], other.path[:2]):
            return False
        if not self.is_managed and not other.is_managed:
            return False
        return not self.address or not other.address or self.address == other.address


@dataclass(frozen=True)
class Certificate:
    """A TLS certificate that a service needs on a node. It is stored in `certificate_files.folder(name)`.

    Attributes:
        names: The DNS names in the certificate, in addition to those of the node.
        addresses: The IP addresses in the certificate, in addition to those of the node.
        usage: Whether the certificate identifies a server, a client, or both.
        group: The Unix group that can read the key. Root can always read it.
        combined: Whether the service needs combined.pem, which has both the chain and the key.
        source: Where the certificate comes from: the cluster's CA, files that the operator supplies, or ACME.
        files: If `source` is "files", the paths of the certificate and the key, relative to the topology file.
    """

    name: str
    names: tuple[str, ...] = ()
    addresses: tuple[str, ...] = ()
    usage: Literal["server", "client", "both"] = "server"
    group: str = "root"
    combined: bool = False
    source: Literal["authority", "files", "acme"] = "authority"
    files: tuple[str, str] | None = None


@dataclass(frozen=True)
class SecretDeclaration:
    """A password or key that a service needs, or a family of such secrets, such as one password per account.

    The values are not part of the declaration: they are in the encrypted secrets file.

    Attributes:
        name: The name of the secret. The name of a family has placeholders, such as `<account>` (see
            security/secrets/declared.py).
        purpose: The purpose of the secret. It can use the same placeholders as the name.
        generate: Generates a new value for the secret.
        needed_names: Returns the names of the secrets that a topology needs from this declaration.
        stages: The stages of `cluster up` that install the secret. Each step of a rotation runs these stages.
        why_not_rotatable: Why the secret cannot be rotated; empty if it can. To allow rotation, the service must
            accept the old and the new value at the same time. The Ansible lookup `cluster.core.secret` returns
            both values if it is called with `valid=true`.
        leak_hint: Advice for the user on what to do if a secret that cannot be rotated has leaked.
        has_one_value: Returns whether the service accepts only one value of the secret with this name. It then
            switches in the step that gives applications the new value.
        partner: The name of a secret that is rotated together with this one. It can use the same placeholders.
    """

    name: str
    purpose: str
    generate: Callable[[], str]
    needed_names: Callable[[Topology], Iterable[str]]
    stages: tuple[str, ...]
    why_not_rotatable: str = ""
    leak_hint: str = ""
    has_one_value: Callable[[Topology, str], bool] = lambda *_: False
    partner: str = ""


@dataclass(frozen=True)
class Target:
    """A Prometheus scrape target. The node serves its metrics over TLS, on its management address.

    Attributes:
        job: The name of the job in Prometheus.
        process: The name of the process, as ss(8) shows it.
        description: A description of the port, for messages.
        labels: The labels of the target's metrics, in addition to `instance` and `site`.
        path: The path of the URL. All targets of a job have the same port and path.
        params: The parameters of the URL.
    """

    job: str
    node: str
    port: int
    process: str
    description: str
    labels: Mapping[str, str] = field(default_factory=dict)
    path: str = ""
    params: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class RestartableUnit:
    """A systemd unit that operators may restart.

    Attributes:
        check: The command that validates the unit's configuration before a restart; empty if there is none.
    """

    unit: str
    check: tuple[str, ...] = ()


@dataclass(frozen=True)
class SystemAccount:
    """The Unix account of a server. No operator may have its name, or they would own the server's data and keys.

    The role `access` also refuses each name that a system account has on a node.

    Attributes:
        section: The section of the topology that sets up the server.
    """

    name: str
    section: str


@dataclass(frozen=True)
class Confinement:
    """What a daemon needs from SELinux. Its ports follow from the service's listeners.

    Attributes:
        roles: The roles that run the daemon.
        domain: The type of the daemon's processes.
        connects: Whether the daemon connects to ports of other servers.
        data_type: The type of the service's `data_folders`; empty if the daemon does not use them.
        units: The daemon's services, without instance names. The data is labelled again before each start.
        labels: The types of further paths, each with everything below it.
        rules: Further statements in CIL, the language of SELinux modules.
    """

    roles: tuple[str, ...]
    domain: str
    connects: bool = False
    data_type: str = ""
    units: tuple[str, ...] = ()
    labels: Mapping[str, str] = field(default_factory=dict)
    rules: tuple[str, ...] = ()


@dataclass(frozen=True)
class MovingAddresses:
    """Addresses that move between these nodes. A group whose resources may have any address lists none."""

    addresses: tuple[str, ...]
    nodes: tuple[str, ...]
