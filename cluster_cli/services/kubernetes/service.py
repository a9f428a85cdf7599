"""Declare Kubernetes: a control plane with its own etcd, workers, a pod network and an ingress controller."""

import base64
import secrets
from collections.abc import Callable, Iterator
from functools import partial

from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.contract.features import Cannot
from cluster_cli.contract.kernels import CONTAINERS, NFTABLES, KernelNeed
from cluster_cli.contract.picture import Group, Layer, Line, Link, Reading, holder_line, node_line
from cluster_cli.contract.service import Cluster, Role, Service
from cluster_cli.contract.snapshots import Snapshots
from cluster_cli.contract.software import Archive, LabProgram
from cluster_cli.services.kubernetes.alerts import METRIC, alerts
from cluster_cli.services.kubernetes.configuration import builds_software
from cluster_cli.services.kubernetes.holdings import holdings
from cluster_cli.services.kubernetes.lab import PINS
from cluster_cli.services.kubernetes.members import NAME, drills, members
from cluster_cli.services.kubernetes.network import SECTION, frontends, listeners
from cluster_cli.services.kubernetes.precheck import AUTHORITY, PRECHECK
from cluster_cli.services.kubernetes.rules import rules, software
from cluster_cli.services.kubernetes.status import PROGRAM, STATUS
from cluster_cli.services.kubernetes.variables import shared_vars
from cluster_cli.topology.kubernetes import Kubernetes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_node.kubernetes.names import KUBELET_CERTIFICATE, SERVER_FILES
from cluster_node.kubernetes.tools import ETCD_DATA, KUBELET

UNITS = ("containerd", "cluster-pods", "kubelet")
DOCKER_UNIT = "docker"  # it needs containerd with other settings
RENEW_TIMER, METRICS_TIMER = "cluster-kubernetes-renew.timer", "cluster-kubernetes-metrics.timer"
METRICS_FILE = "/run/cluster-kubernetes-metrics/kubernetes.prom"
HELM = "helm"  # in place of the version of its archive


def on_node(cluster: Cluster, node: str) -> Iterator[Role]:
    """Yield the role of a node of the control plane, or of a worker."""
    topology, kubernetes = cluster.topology, cluster.topology.kubernetes
    if not kubernetes or node not in kubernetes.nodes:
        return
    votes, is_watched = node in kubernetes.control_plane, bool(topology.monitoring)
    own = {
        "kubernetes_node": node,
        "cluster_own_certificates": {
            f"{PROGRAM} certificates": [
                *KUBELET_CERTIFICATE,
                *(SERVER_FILES if votes else ()),
            ]
        },
    }
    yield Role(
        "kubernetes",
        {**shared_vars(topology, cluster.access.topology), **own},
        ("kubernetes", *(["kubernetes/control_plane"] if votes else [])),
        (*UNITS, *([RENEW_TIMER] if votes else []), *([METRICS_TIMER] if is_watched else [])),
        (METRICS_FILE,) if is_watched else (),
        conflicts=("kubelet", "k3s", DOCKER_UNIT),
        archives=tuple(archives(topology, kubernetes)),
    )


def archives(topology: Topology, kubernetes: Kubernetes) -> Iterator[Archive]:
    """Yield the software that the control machine builds or downloads."""
    sources = kubernetes.sources
    if builds_software(topology, kubernetes):
        yield Archive("kubernetes", "", kubernetes.version, "")
    for source, version in ((sources.programs, kubernetes.version), (sources.helm, HELM)):
        if source and "://" in source:
            yield Archive("kubernetes", source, version, " ".join(sources.checksums))


def other_version(topology: Topology) -> Iterator[FieldPath]:
    """Yield the field of a version for which a closed lab has no images."""
    if (kubernetes := topology.kubernetes) and not (kubernetes.sources.archives or kubernetes.version in PINS):
        yield ("kubernetes", "version")


def images_from_the_internet(topology: Topology) -> Iterator[FieldPath]:
    """Yield the field that would have to name another source of images."""
    if (kubernetes := topology.kubernetes) and not builds_software(topology, kubernetes):
        sources = kubernetes.sources
        yield from () if sources.archives or sources.repository or sources.mirrors else [("kubernetes", "sources")]


def kernels(topology: Topology) -> Iterator[KernelNeed]:
    """Yield what kubelet and kube-proxy need."""
    if topology.kubernetes:
        yield KernelNeed("Kubernetes", topology.kubernetes.nodes, (CONTAINERS, NFTABLES), works_in_container=True)


def stores(topology: Topology) -> Iterator[Snapshots]:
    """Yield the snapshots of etcd. The keys are among the cluster's secrets, and the volumes are shares."""
    if topology.kubernetes:
        yield Snapshots(
            name=NAME,
            place=SECTION,
            backup=topology.kubernetes.backup,
            nodes=topology.kubernetes.control_plane,
            paths=(str(ETCD_DATA),),
            program="kubernetes.snapshots",
            units=("kubelet",),
            after_stop=f"{PROGRAM} stop-control-plane",
            after_start=f"{PROGRAM} resume",
            packages=("etcd",),
            unused_units=("etcd.service",),
            needs_majority=True,
            restore_warning="all objects of Kubernetes go back to the time of the backup, so later ones are "
            "deleted with their pods, and the API stops meanwhile; a snapshot of the present ones is taken first",
            restore_note="run `cluster up --full`, which applies the topology's manifests and charts again",
            finished_by=NAME,
        )


def picture(topology: Topology) -> Iterator[Group | Link]:
    """Yield the control plane and the workers."""
    if not (kubernetes := topology.kubernetes):
        return
    nodes = kubernetes.control_plane
    ready = Reading(f"max by (node) ({METRIC}_node_ready)", "<node> ready", cases={0: ("<node> not ready", "bad")})
    lines = (
        node_line("servers", f"{METRIC}_server_up", nodes),
        holder_line("etcd's leader", f"{METRIC}_etcd_leader", nodes),
        Line("nodes", (ready,)),
    )
    yield Group(
        SECTION, "Kubernetes · control plane", Layer.DATA, nodes, f"{kubernetes.version}, etcd", lines=lines
    )
    if workers := tuple(kubernetes.workers):
        path, note = (*SECTION, "workers"), "Traefik, pods" if kubernetes.ingress else "pods"
        yield Group(path, "Kubernetes · workers", Layer.APPLICATIONS, workers, note)
        yield Link(path, SECTION)


def new_key(kind: str) -> str:
    """Return a new authority with this name, or the key for tokens."""
    from cluster_cli.base import kubernetes_keys  # slow to import

    return kubernetes_keys.new_authority(kind) if kind else kubernetes_keys.new_signing_key()


def secret(name: str, purpose: str, generate: Callable[[], str]) -> SecretDeclaration:
    """Return the declaration of a key of the control plane."""
    return SecretDeclaration(
        name,
        purpose,
        generate,
        lambda topology: [name] if topology.kubernetes else [],
        stages=(NAME,),
        why_not_rotatable="the cluster's certificates, tokens and stored Secrets depend on it",
        leak_hint="set up a new cluster, and move the workloads there",
    )


KUBERNETES = Service(
    name=NAME,
    title="Set up Kubernetes",
    roles=("kubernetes",),
    on_node=on_node,
    rules=(rules,),
    software=software,
    kernels=kernels,
    members=members,
    frontends=frontends,
    listeners=listeners,
    secrets=(
        secret(AUTHORITY, "the CA of Kubernetes' API and its clients", partial(new_key, "kubernetes")),
        secret("kubernetes_etcd_authority", "the CA of Kubernetes' etcd", partial(new_key, "etcd-ca")),
        secret(
            "kubernetes_proxy_authority",
            "the CA of Kubernetes' API extensions",
            partial(new_key, "front-proxy-ca"),
        ),
        secret("kubernetes_token_key", "signs the tokens of Kubernetes' service accounts", partial(new_key, "")),
        secret(
            "kubernetes_encryption_key",
            "encrypts the Secrets of Kubernetes in etcd and in its backups",
            lambda: base64.b64encode(secrets.token_bytes(32)).decode(),
        ),
    ),
    alerts=alerts,
    stores=stores,
    holdings=holdings,
    drills=drills,
    status=(STATUS,),
    picture=picture,
    precheck=PRECHECK,
    needs=("shares", "load_balancer", "keepalived"),
    data_folders={
        f"{ETCD_DATA}*": "the objects of Kubernetes",
        str(KUBELET): "the local volumes of pods",
        "/var/lib/containerd": "the images and containers of pods",
    },
    backed_up=(f"{ETCD_DATA}*",),
    not_backed_up={
        str(KUBELET): "Kubernetes deletes these volumes with their pods",
        "/var/lib/containerd": "images are fetched again, and containers keep nothing",
    },
    data_advice={"kubelet": "To move its workloads, apply their manifests to the new cluster"},
    stop_if_removed=(RENEW_TIMER, METRICS_TIMER, *reversed(UNITS)),
    renews_certificates=True,
    starts_jointly=True,
    applies_together=True,
    # Nothing waits for their pods, which could fetch no image. A chart is waited for, and so fails by itself.
    not_in_twin={"the manifests of Kubernetes": ("kubernetes.manifests",)},
    hooks={"upgrade": "kubernetes.upgrade:VERSION"},
    lab_programs=(LabProgram("micromamba", "Kubernetes"),),
    dashboards="cluster_cli.services.kubernetes.dashboards",
    cannot={
        "rehearsal": Cannot(
            f"without your own `archives`, a twin has only Kubernetes {' or '.join(PINS)}", "", other_version
        ),
        "bundle": Cannot(
            "a bundle cannot hold the images of Kubernetes from a registry",
            "set `archives` in `kubernetes.sources` to a directory with them, or name a registry at the site",
            images_from_the_internet,
        ),
    },
)
