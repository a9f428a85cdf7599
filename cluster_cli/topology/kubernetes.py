"""The section `kubernetes` of the topology."""

from ipaddress import IPv4Network
from typing import Annotated, Literal

from pydantic import Field

from cluster_cli.topology.backup_choice import BackupChoice
from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import (
    HOST,
    LABEL,
    MINUTE,
    PORT,
    ConfigLines,
    FilePath,
    HostName,
    Milliseconds,
    Name,
    NodeName,
    Port,
    Subnet,
    TextFormat,
    Url,
)
from cluster_cli.topology.path_types import FileOrFolder, SoftwareFile, SoftwareFileOrFolder, SoftwareFolder


def text(regex: str, noun: str, example: str) -> tuple[TextFormat, object]:
    """Return the annotations of a text with a format."""
    return TextFormat(regex, noun, f"such as {example}", 400), Field(json_schema_extra={"examples": [example]})


WORD = r"[A-Za-z0-9]([A-Za-z0-9_.-]{0,61}[A-Za-z0-9])?"
KEY = rf"({LABEL}(\.{LABEL})*/)?{WORD}"
Version = Annotated[str, *text(r"1\.[0-9]{1,3}\.[0-9]{1,3}", "an exact version", "1.33.4")]
LabelKey = Annotated[str, *text(KEY, "the key of a label", "example.com/disk")]
LabelValue = Annotated[str, *text(f"({WORD})?", "the value of a label", "ssd")]
Taint = Annotated[
    str, *text(f"{KEY}(={WORD})?:(NoSchedule|PreferNoSchedule|NoExecute)", "a taint", "gpu=yes:NoSchedule")
]
Image = Annotated[str, *text(r"[a-z0-9][A-Za-z0-9_./:@-]*", "the name of an image", "images.example.com/k8s")]
Tag = Annotated[str, *text(r"v?3\.[0-9]+\.[0-9]+[A-Za-z0-9_.-]*", "a tag of etcd's image", "3.5.26-0")]
Checksum = Annotated[str, *text("[0-9a-f]{64}", "a SHA-256 checksum", "9f86d081" * 8)]
Registry = Annotated[str, *text(f"{HOST}(:{PORT})?", "the host of a registry", "images.example.com")]
Argument = Annotated[str, *text(r"--[^\x00-\x1f\x7f]+", "an option", "--accessLog=true")]
Word = Annotated[str, *text(r"[A-Za-z0-9][A-Za-z0-9_.+-]*", "one word", "1.2.3")]


class Worker(Model):
    """A node that runs pods."""

    labels: dict[LabelKey, LabelValue] = Field(default={}, description="Labels of the node.")
    taints: tuple[Taint, ...] = Field(default=(), description="Taints of the node, as `kubectl taint` takes them.")


class PodNetwork(Model):
    """The addresses of pods and Services."""

    plugin: Literal["builtin", "none"] = Field(
        default="builtin",
        description="`builtin` routes between the nodes without a daemon. They must be on one subnet, and "
        "NetworkPolicies have no effect. With `none`, you install a plugin, such as Calico or Cilium.",
    )
    pods: Subnet = Field(default=IPv4Network("10.244.0.0/16"), description="Range of the pods' addresses.")
    services: Subnet = Field(default=IPv4Network("10.96.0.0/16"), description="Range of the Services' addresses.")
    node_subnets: dict[NodeName, Subnet] = Field(
        default={}, description="The part of `pods` for a node. Default: a /24 that follows from its address."
    )


class Ingress(Model):
    """Traefik as the ingress controller, behind two frontends of the load balancer in `through`."""

    nodes: tuple[NodeName, ...] = Field(
        default=(), description="Nodes that run it. Default: all nodes that run pods and have no taints."
    )
    port: Port = Field(default=80, description="Port for HTTP at the load balancer.")
    tls_port: Port = Field(default=443, description="Port for HTTPS. The controller ends the TLS connections.")
    image: Image = Field(default="traefik:v3.7.1", description="Image of Traefik 3. A lab builds its own.")
    arguments: tuple[Argument, ...] = Field(default=(), description="Your own options for Traefik.")


class Sources(Model):
    """Where the programs and images come from. The control machine fetches the programs, and sends them."""

    programs: SoftwareFileOrFolder | None = Field(
        default=None,
        description="URL or directory with `vVERSION/bin/linux/ARCH/kubeadm`, `kubelet` and `kubectl`, as the "
        "makers publish them. Required, except in a lab, which then builds programs and images for itself.",
    )
    helm: SoftwareFile | None = Field(
        default=None, description="URL or path of the program helm, or of its `.tar.gz`. Needed for `charts`."
    )
    checksums: tuple[Checksum, ...] = Field(
        default=(), description="The SHA-256 of each of these files. Default: read from `FILE.sha256`."
    )
    repository: Image | None = Field(
        default=None, description="Registry and path of the images of Kubernetes. Default: kubeadm's."
    )
    mirrors: dict[Registry, Url] = Field(default={}, description="URL of a mirror, by the registry's host.")
    archives: SoftwareFolder | None = Field(
        default=None,
        description="Directory with images as `*.tar`, which all nodes import. Those in the subdirectories "
        "`vVERSION`, `control-plane` and `ingress` go only to the nodes that need them.",
    )
    etcd_tag: Tag | None = Field(default=None, description="Tag of etcd's image. Default: kubeadm's.")
    check_image: Image = Field(
        default="busybox:1.37", description="Image of BusyBox, for the pods that verification and drills use."
    )


class Chart(Model):
    """A release of a Helm chart."""

    chart: FileOrFolder = Field(
        description="Path of a directory or archive, an `oci://` address, or the name of a chart in `repository`."
    )
    repository: Url | None = Field(default=None, description="URL of the chart's repository.")
    version: Word | None = Field(default=None, description="Version of the chart. Required unless it is a path.")
    namespace: Name = Field(default="default", description="Namespace of the release. It is created if needed.")
    values: FilePath | None = Field(default=None, description="File with the values.")

    @property
    def is_local(self) -> bool:
        """Whether the chart is on the control machine."""
        return not (self.repository or self.chart.startswith("oci://"))


class Volume(Model):
    """A PersistentVolumeClaim for a share, which many pods can write to."""

    share: Name = Field(description="Name of the share. All nodes that run pods must mount it.")
    namespace: Name = Field(default="default", description="Namespace of the claim. It is created if needed.")


class Kubernetes(Model):
    """A Kubernetes cluster, set up by kubeadm."""

    version: Version = Field(description="Exact version. `cluster upgrade --kubernetes` changes running nodes.")
    control_plane: NodeList = Field(
        description="Nodes that run the API and etcd: one, three or five, and four while you exchange one."
    )
    workers: dict[NodeName, Worker] = Field(default={}, description="Nodes that only run pods, by name.")
    control_plane_runs_pods: bool | None = Field(
        default=None, description="Whether your pods may run on the control plane. Default: only without workers."
    )
    through: Name = Field(description="Load balancer (haproxy) at whose first virtual IP the API is reached.")
    port: Port = Field(default=8443, description="Port of the API at the load balancer.")
    names: tuple[HostName, ...] = Field(default=(), description="Further names in the API's certificate.")
    network: PodNetwork = Field(default_factory=PodNetwork, description="The addresses of pods and Services.")
    ingress: Ingress | None = Field(default=None, description="An ingress controller. Default: none.")
    sources: Sources = Field(default_factory=Sources, description="Where the programs and images come from.")
    kubeadm: ConfigLines | None = Field(
        default=None,
        description="Your own YAML documents of the kinds ClusterConfiguration (v1beta4), KubeletConfiguration "
        "and KubeProxyConfiguration. Maps are merged into the cluster's, and lists are appended.",
    )
    manifests: tuple[FileOrFolder, ...] = Field(
        default=(),
        description="Files and directories with objects, applied in this order when the cluster is ready.",
    )
    charts: dict[Name, Chart] = Field(
        default={}, description="Helm releases by name, installed after `manifests`."
    )
    volumes: dict[Name, Volume] = Field(default={}, description="Claims for shares, by name.")
    drain_timeout: Milliseconds = Field(
        default=10 * MINUTE, description="How long a drain waits while no pod leaves the node."
    )
    backup: BackupChoice = None

    @property
    def nodes(self) -> tuple[str, ...]:
        """All nodes, the control plane first."""
        return tuple(dict.fromkeys((*self.control_plane, *self.workers)))

    @property
    def pod_nodes(self) -> tuple[str, ...]:
        """The nodes that run the user's pods."""
        shares = not self.workers if self.control_plane_runs_pods is None else self.control_plane_runs_pods
        return self.nodes if shares else tuple(self.workers)

    @property
    def untainted_nodes(self) -> tuple[str, ...]:
        """The nodes on which a pod without tolerations can run."""
        taints = {node: self.workers[node].taints if node in self.workers else () for node in self.pod_nodes}
        return tuple(node for node, rows in taints.items() if all("Prefer" in row.split(":")[1] for row in rows))

    @property
    def ingress_nodes(self) -> tuple[str, ...]:
        """The nodes that run the ingress controller."""
        return (self.ingress.nodes or self.untainted_nodes) if self.ingress else ()
