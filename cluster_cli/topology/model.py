"""Define the topology as frozen, typed models. The field descriptions become the reference documentation."""

from typing import TYPE_CHECKING, Annotated, Literal

from pydantic import Field

from cluster_cli.platforms import DEFAULT_PLATFORM, PLATFORMS
from cluster_cli.providers.traits import OWN_MACHINES, PROVIDERS, ProviderName, Traits
from cluster_cli.topology.applications import Application
from cluster_cli.topology.backup import Backup
from cluster_cli.topology.base import Model, NodeList, Weight
from cluster_cli.topology.caches import Cache
from cluster_cli.topology.ceph import Ceph
from cluster_cli.topology.coordination import Coordination
from cluster_cli.topology.databases import Database
from cluster_cli.topology.disks import MAX_DISKS, Disk
from cluster_cli.topology.distance import Distance
from cluster_cli.topology.drbd import DevicePath
from cluster_cli.topology.fields import (
    Address,
    FilePath,
    HostKey,
    HostName,
    Image,
    Interface,
    IPv6,
    IPv6Subnet,
    JumpHost,
    Locale,
    Name,
    NodeKey,
    Package,
    Port,
    PublicKey,
    Setting,
    SettingName,
    Size,
    SshHost,
    Subnet,
    Timezone,
    UserName,
)
from cluster_cli.topology.hadoop import Hadoop
from cluster_cli.topology.kubernetes import Kubernetes
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.logs import Logs
from cluster_cli.topology.machines import Libvirt, MachineSettings, Opentofu, Vsphere
from cluster_cli.topology.monitoring import Monitoring
from cluster_cli.topology.mounts import Mount, MountPoint
from cluster_cli.topology.networks import Addresses, Networks, NodeInterface, Route
from cluster_cli.topology.own_files import OwnFiles
from cluster_cli.topology.pacemaker import Pacemaker
from cluster_cli.topology.path_types import LoginKey, SoftwareFile
from cluster_cli.topology.playbooks import Playbook
from cluster_cli.topology.repositories import Repository
from cluster_cli.topology.runners import Runner
from cluster_cli.topology.san import San
from cluster_cli.topology.security import Access, Audit, Certificates, Firewall, Hardening
from cluster_cli.topology.shares import Share
from cluster_cli.topology.slo import Slo
from cluster_cli.topology.slurm import Slurm
from cluster_cli.topology.spark import Spark
from cluster_cli.topology.web import Web
from cluster_cli.topology.zabbix import Zabbix


class Network(Model):
    """The network of the nodes and virtual IPs."""

    subnet: Subnet | None = Field(
        default=None,
        description="Subnet in CIDR notation. Default in a lab: derived from the cluster's name.",
    )
    ipv6_subnet: IPv6Subnet | None = Field(
        default=None,
        description="IPv6 subnet for the addresses at which clients reach the load balancers. Nodes reach each "
        "other over IPv4. Labs do not support this field.",
    )
    trusted: bool = Field(
        default=False,
        description="Whether nobody but you can read or send packets in this network. DRBD, iSCSI and the members "
        "of OpenSearch then use no IPsec in it, and the management of GlusterFS uses no TLS.",
    )
    gateway: Address | None = Field(
        default=None,
        description="Default router of the virtual machines that `cluster` creates. Default: the first address "
        "of the subnet.",
    )
    nameservers: tuple[Address, ...] = Field(
        default=(), description="DNS servers of the virtual machines that `cluster` creates. Default: the gateway."
    )


class Ssh(Model):
    """SSH access to the nodes. A node can override each setting."""

    user: UserName | None = Field(default=None, description="User to log in as. Default: `admin`.")
    host: SshHost | None = Field(
        default=None,
        description="Host to which the control machine connects with SSH instead of the node's address, for "
        "example a floating (NAT) address. The format is `host` or `host:port`.",
    )
    port: Port | None = Field(default=None, description="Port of the SSH server. Default: 22.")
    key: LoginKey | None = Field(
        default=None,
        description="Private key file. Default: your SSH agent and your default SSH keys. Nodes that "
        "`cluster` creates get the cluster's own key instead.",
    )
    jump: JumpHost | None = Field(
        default=None,
        description="Jump host, in the format `host`, `user@host` or `user@host:port`. Join up to five jump "
        "hosts with commas, in the order in which they are passed: `ops@outer,ops@inner`.",
    )
    jump_key: LoginKey | None = Field(
        default=None,
        description="Private key file for the jump hosts. Default: the keys that `ssh` uses for these hosts.",
    )
    sudo: bool | None = Field(default=None, description="Whether the user becomes root with sudo. Default: true.")
    host_key: HostKey | None = Field(
        default=None,
        description="Expected SSH host key, in the format of known_hosts (`ssh-ed25519 AAAA...`). Default: the "
        "key that the node presents at the first connection.",
    )


if TYPE_CHECKING:
    Release = str
else:
    Release = Literal[*PLATFORMS]
RELEASE_TITLES = ", ".join(f"`{release}` is {platform.title}" for release, platform in PLATFORMS.items())


class Lab(Model):
    """Settings of lab nodes."""

    release: Release = Field(
        default=DEFAULT_PLATFORM.release,
        description=f"Operating system of the nodes: {RELEASE_TITLES}.",
    )
    image: Image | None = Field(
        default=None,
        description="Base image of the nodes, such as `registry.example.com/debian:12`. Name its system in "
        "`release`. Default: an image that is built from Debian packages, so no image registry is needed.",
    )
    closed: bool = Field(
        default=False,
        description="Whether the lab's network has no route out, so that the nodes reach only each other and this "
        "machine. They then need `system.bundle`. It applies when the lab is created.",
    )
    distance: Distance | None = Field(
        default=None,
        description="Simulated packet delay and packet loss between nodes at different sites (see a node's "
        "`site`). Traffic to the nodes' virtual IPs is also affected. The control machine and nodes without a "
        "site are not affected. Ignored for existing machines.",
    )


class Node(Model):
    """One machine."""

    address: Address | None = Field(
        default=None,
        description="Address of the node. Required for existing machines. Default otherwise: assigned "
        "automatically.",
    )
    ipv6_address: IPv6 | None = Field(
        default=None, description="IPv6 address of the node in `network.ipv6_subnet`."
    )
    site: Name | None = Field(default=None, description="Location, such as a rack, a room or a data centre.")
    weight: Weight = Field(
        default=1,
        description="Load balancing weight, which sets the node's share of the traffic in its backends. With 0, "
        "the node gets no traffic.",
    )
    drained: bool = Field(
        default=False,
        description="If true, load balancers send no new requests to the node, regardless of its weight. If a "
        "drained node is itself a load balancer, it gets virtual IPs only if no other node can hold them. "
        "`cluster node drain` sets this field.",
    )
    addresses: Addresses = Field(
        default_factory=Addresses,
        description="Addresses on the additional networks of the section `networks`. An existing machine is on "
        "the networks for which it has an address. Default in a lab: assigned automatically.",
    )
    interfaces: dict[Interface, NodeInterface] = Field(
        default={},
        description="Network interfaces that `cluster` configures with systemd-networkd. Interfaces that are "
        "not listed are not changed.",
    )
    routes: tuple[Route, ...] = Field(default=(), description="Static routes that use the node's `interfaces`.")
    take_over: bool = Field(
        default=False,
        description="Whether `cluster` may configure interfaces that ifupdown, NetworkManager or netplan "
        "currently manages. If false, `cluster up` refuses to change such interfaces.",
    )
    release: Release | None = Field(
        default=None,
        description="Operating system of this node, if it differs from `lab.release` or `system.release`.",
    )
    kernel: Literal["shared", "own"] | None = Field(
        default=None,
        description="Kind of a lab node. With `shared`, it is a container that uses this machine's kernel. With "
        "`own`, it is a virtual machine. Default: `shared`, unless one of the node's services needs a kernel.",
    )
    memory: Size | None = Field(default=None, description="Memory of a lab node with its own kernel. Default: 1g.")
    cpus: Annotated[int, Field(ge=1, le=64, strict=True)] | None = Field(
        default=None, description="Number of processors of a lab node with its own kernel. Default: 1."
    )
    disks: Annotated[dict[Name, Disk], Field(max_length=MAX_DISKS)] = Field(
        default={},
        description="Extra disks of a lab node, by name. Each starts empty, and appears as "
        "`/dev/disk/by-id/lab-NAME`. In a container, that is a file, which only Ceph can use.",
    )
    osd_disks: tuple[DevicePath, ...] = Field(
        default=(),
        description="Disks, partitions or logical volumes for Ceph, if the node is one of `ceph.osds`. They must "
        "be empty. Use names that stay the same after a reboot, such as those in /dev/disk/by-id.",
    )
    mounts: dict[MountPoint, Mount] = Field(
        default={},
        description="Directories that get a disk of their own. The services whose data lies there do not start "
        "without it.",
    )
    machine: MachineSettings = Field(
        default_factory=MachineSettings,
        description="Size and image of the node's virtual machine. Ignored in a lab and for existing machines.",
    )
    ssh: Ssh = Field(default_factory=Ssh, description="SSH settings that differ for this node.")


class System(Model):
    """Operating system settings of all nodes."""

    release: Release | None = Field(
        default=None,
        description=f"Operating system of existing machines: {RELEASE_TITLES}. "
        "`cluster up` refuses a machine that runs another one. Default: any system that is based on Debian.",
    )
    timezone: Timezone | None = Field(
        default=None, description="Time zone. Default: an existing machine keeps its own, and others get Etc/UTC."
    )
    locale: Locale | None = Field(
        default=None, description="Locale. Default: an existing machine keeps its own, and others get C.UTF-8."
    )
    packages: tuple[Package, ...] = Field(default=(), description="Additional packages to install on every node.")
    repositories: dict[Name, Repository] = Field(
        default={}, description="Additional package repositories, by name."
    )
    bundle: SoftwareFile | None = Field(
        default=None,
        description="File that `cluster bundle` writes, relative to the topology file. If it is set, all "
        "software comes from this file, and no package source is contacted.",
    )
    sysctl: dict[SettingName, Setting] = Field(
        default={}, description="Kernel parameters (sysctl) for every node, by name."
    )
    admin_keys: tuple[PublicKey, ...] = Field(
        default=(), description="Public SSH keys that are authorised for the admin user."
    )


class Time(Model):
    """Time synchronisation."""

    servers: NodeList = Field(description="Nodes that serve time (NTP) to the other nodes.")
    upstream: tuple[HostName, ...] = Field(
        default=(),
        description="External time servers. Default: each time server keeps the sources that it had, or gets "
        "those of its distribution. With `[]`, the clocks agree with each other, but drift from the true time.",
    )


class Topology(Model):
    """A cluster."""

    name: Name = Field(description="Name of the cluster.")
    extends: FilePath | None = Field(
        default=None,
        description="A shared topology, the design, from which this one inherits everything but `name`. Maps are "
        "merged, lists are replaced, and `null` removes an entry.",
    )
    provider: ProviderName = Field(
        default=OWN_MACHINES,
        description="`podman` or `docker` creates the nodes as containers (a lab). `existing` uses your own "
        "machines. `libvirt`, `vsphere` and `opentofu` create virtual machines, as the section of that name says.",
    )
    network: Network = Field(default_factory=Network, description="The network of the nodes.")
    networks: Networks = Field(
        default_factory=Networks,
        description="Additional networks. `management` is for SSH, statistics and monitoring. `service` is for "
        "frontends and virtual IPs. `storage` is for Ceph and DRBD, and `compute` for MPI. Without additional "
        "networks, all traffic uses the main network, which the section `network` defines.",
    )
    ssh: Ssh = Field(default_factory=Ssh, description="SSH access to the nodes.")
    runners: dict[Name, Runner] = Field(
        default={},
        description="Machines near the nodes that carry out the commands, by name. The first one that answers "
        "is used. Without runners, the control machine connects to the nodes itself.",
    )
    lab: Lab = Field(default_factory=Lab, description="Settings of lab nodes.")
    libvirt: Libvirt | None = Field(default=None, description="Settings of the provider `libvirt`.")
    vsphere: Vsphere | None = Field(default=None, description="Settings of the provider `vsphere`.")
    opentofu: Opentofu | None = Field(default=None, description="Settings of the provider `opentofu`.")
    nodes: Annotated[dict[NodeKey, Node], Field(min_length=1)] = Field(description="The nodes, by name.")
    node_defaults: Node = Field(
        default_factory=Node,
        description="Default settings of all nodes. A node's own setting overrides the default.",
    )
    system: System = Field(default_factory=System, description="Operating system settings of all nodes.")
    time: Time | None = Field(default=None, description="Time synchronisation.")
    load_balancers: dict[Name, LoadBalancer] = Field(default={}, description="Load balancers, by name.")
    web: dict[Name, Web] = Field(default={}, description="Web servers, by name.")
    databases: dict[Name, Database] = Field(default={}, description="Databases, by name.")
    caches: dict[Name, Cache] = Field(default={}, description="Caches (Redis, Valkey or memcached), by name.")
    shares: dict[Name, Share] = Field(
        default={}, description="Shared file systems (GlusterFS or CephFS), by name."
    )
    ceph: Ceph | None = Field(default=None, description="File, block and object storage with Ceph.")
    coordination: dict[Name, Coordination] = Field(
        default={}, description="Coordination services (etcd or ZooKeeper), by name."
    )
    san: San | None = Field(default=None, description="Disks that nodes reach by iSCSI, over several paths.")
    pacemaker: Pacemaker | None = Field(
        default=None, description="Failover of any service with Pacemaker and Corosync, with fencing."
    )
    slurm: Slurm | None = Field(default=None, description="A compute cluster with Slurm and Open MPI.")
    hadoop: Hadoop | None = Field(default=None, description="HDFS and YARN, with automatic failover.")
    kubernetes: Kubernetes | None = Field(default=None, description="A Kubernetes cluster, set up by kubeadm.")
    spark: Spark | None = Field(default=None, description="A standalone cluster of Apache Spark.")
    applications: dict[Name, Application] = Field(
        default={}, description="Your own applications that get connection settings from the cluster, by name."
    )
    backup: Backup | None = Field(
        default=None, description="Backups of databases and files, verified by restore tests."
    )
    own_files: OwnFiles = Field(
        default_factory=OwnFiles,
        description="Encrypted copies of the files that a new control machine needs: the topology, secrets, "
        "certificate authorities and host keys.",
    )
    monitoring: Monitoring | None = Field(default=None, description="Metrics of all nodes, and alerts.")
    zabbix: Zabbix | None = Field(
        default=None, description="Monitoring by Zabbix: your own, or one in the cluster."
    )
    slo: Slo = Field(
        default_factory=Slo,
        description="Service level objectives: limits on how much a failure affects clients. `cluster drill` "
        "checks them.",
    )
    firewall: Firewall = Field(
        default_factory=Firewall,
        description="Firewall of every node. It drops all traffic that the topology does not declare.",
    )
    certificates: Certificates = Field(
        default_factory=Certificates,
        description="TLS certificates, from the cluster's certificate authority (CA) or from ACME.",
    )
    hardening: Hardening = Field(
        default_factory=Hardening, description="Security settings and updates of the nodes."
    )
    access: Access = Field(default_factory=Access, description="Operators who can log in, and their permissions.")
    audit: Audit | None = Field(default=None, description="Central collection of records of logins and commands.")
    logs: Logs | None = Field(default=None, description="Central collection of the logs of all nodes.")
    playbooks: dict[Name, Playbook] = Field(
        default={},
        description="Your own Ansible playbooks, by name. Each runs before or after a stage (a step of "
        "`cluster up`). Playbooks that run at the same point run in the order in which they are listed.",
    )

    @property
    def traits(self) -> Traits:
        """Return what the cluster's provider does, and what its nodes are like."""
        return PROVIDERS[self.provider]

    @property
    def provider_settings(self) -> Model | None:
        """Return the section with the provider's settings, if it creates virtual machines."""
        return getattr(self, self.traits.section, None)

    def shares_kernel(self, node: str) -> bool:
        """Return whether a node uses the kernel of the control machine, and so its clock and its disk."""
        return self.traits.shares_kernel(self, node)

    def release_of(self, node: str) -> str:
        """Return the release of a node's image. It applies only if the provider builds the images."""
        return self.nodes[node].release or self.lab.release
