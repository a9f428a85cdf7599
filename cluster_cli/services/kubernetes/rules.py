"""Validate the section `kubernetes`."""

import re
from collections.abc import Iterator
from ipaddress import IPv4Network
from itertools import combinations

from cluster_cli.contract.software import Software
from cluster_cli.services.kubernetes import lab
from cluster_cli.services.kubernetes.configuration import (
    KINDS,
    RESERVED,
    builds_software,
    key_paths,
    own_documents,
)
from cluster_cli.services.kubernetes.members import NAME
from cluster_cli.services.kubernetes.network import NODE_PREFIX, SECTION, pod_subnets
from cluster_cli.topology.addresses import cluster_addresses, cluster_subnet
from cluster_cli.topology.kubernetes import Kubernetes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem, did_you_mean
from cluster_cli.topology.walks import networks
from cluster_node.kubernetes.versions import numbers

OLDEST = (1, 33)
SIZES, MIN_SITES = (1, 3, 4, 5), 3
SERVICE_PREFIXES = range(12, 28)
MIN_CERTIFICATE_HOURS = 336  # more than a day is left when a renewal stops waiting for a failed node
ALL_KINDS = ", ".join(KINDS)


def check_nodes(topology: Topology, kubernetes: Kubernetes) -> Iterator[Problem]:
    """Report a control plane that does not survive a failure, and nodes with two functions."""
    nodes, path = kubernetes.control_plane, (*SECTION, "control_plane")
    if len(nodes) not in SIZES:
        reason = (
            "etcd stops if one of two nodes fails" if len(nodes) == 2 else "more than five nodes slow etcd down"
        )
        yield Problem(path, reason, "use one, three or five nodes")
    if len({node.site for node in topology.nodes.values() if node.site}) >= MIN_SITES and len(nodes) > 1:
        sites = [topology.nodes[node].site for node in nodes if node in topology.nodes]
        for site in {site for site in sites if site and 2 * sites.count(site) >= len(nodes) and len(nodes) != 4}:
            yield Problem(path, f"etcd loses its majority if site `{site}` fails", "use nodes at three sites")
    for node in (node for node in kubernetes.workers if node in nodes):
        hint = "remove it here, and set `control_plane_runs_pods: true`"
        yield Problem((*SECTION, "workers", node), f"{node} belongs to the control plane", hint)
    if not kubernetes.untainted_nodes:
        hint = "add a worker without taints, or set `control_plane_runs_pods: true`"
        yield Problem((*SECTION, "workers"), "no node can run a pod that has no tolerations", hint)
    for index, node in enumerate(kubernetes.ingress.nodes if kubernetes.ingress else ()):
        if node in topology.nodes and node not in kubernetes.nodes:
            yield Problem(
                (*SECTION, "ingress", "nodes", index), f"{node} is no node of Kubernetes", "add it to `workers`"
            )
    balancer = topology.load_balancers.get(kubernetes.through)
    if balancer and len(balancer.nodes) > 1 and not any(vip.address.version == 4 for vip in balancer.virtual_ips):
        message = f"{kubernetes.through} has no virtual IPv4 address, so the API would depend on one of its nodes"
        yield Problem((*SECTION, "through"), message, "add one to its `virtual_ips`")


def check_ranges(topology: Topology, kubernetes: Kubernetes) -> Iterator[Problem]:
    """Report ranges that are too small, or that overlap each other or an address that nodes must reach."""
    network, path = kubernetes.network, (*SECTION, "network")
    used = {f"the network `{name}`": row.subnet for name, row in networks(topology)}
    used |= {"the network of the nodes": subnet} if (subnet := cluster_subnet(topology)) else {}
    used |= {
        f"the address of {node}": IPv4Network(address) for node, address in cluster_addresses(topology).items()
    }
    virtual = (vip.address for balancer in topology.load_balancers.values() for vip in balancer.virtual_ips)
    used |= {f"the virtual IP {address}": IPv4Network(address) for address in virtual if address.version == 4}
    for field, own in (("pods", network.pods), ("services", network.services)):
        if name := next((name for name, other in used.items() if own.overlaps(other)), None):
            yield Problem(
                (*path, field), f"{own} overlaps {name} ({used[name]})", "choose a range that is not in use"
            )
        used[f"the range of the {field}"] = own
    if network.services.prefixlen not in SERVICE_PREFIXES:
        yield Problem((*path, "services"), "Kubernetes accepts no range of this size", "use from /12 to /27")
    if network.pods.prefixlen > NODE_PREFIX:
        yield Problem((*path, "pods"), f"each node needs a /{NODE_PREFIX} of this range", "use a /16")
    elif network.plugin == "builtin":
        yield from check_pod_subnets(topology, kubernetes)


def check_pod_subnets(topology: Topology, kubernetes: Kubernetes) -> Iterator[Problem]:
    """Report nodes whose pods would get the same addresses."""
    path, subnets = (*SECTION, "network", "node_subnets"), pod_subnets(topology, kubernetes)
    for node, subnet in kubernetes.network.node_subnets.items():
        if not subnet.subnet_of(kubernetes.network.pods) or subnet == kubernetes.network.pods:
            yield Problem(
                (*path, node), f"{subnet} is no part of {kubernetes.network.pods}", "use a part of `pods`"
            )
    addresses = cluster_addresses(topology)
    for first, second in combinations(subnets, 2):
        if subnets[first].overlaps(subnets[second]) and addresses[first] != addresses[second]:
            message = f"the pods of {first} and {second} would share {subnets[second]}"
            yield Problem(path, message, f"give {second} another part of `pods` here")


def check_sources(topology: Topology, kubernetes: Kubernetes) -> Iterator[Problem]:
    """Report a version or programs that cannot be had."""
    sources, path, is_built = kubernetes.sources, (*SECTION, "sources"), builds_software(topology, kubernetes)
    if numbers(kubernetes.version)[:2] < OLDEST:
        yield Problem((*SECTION, "version"), "this version is too old", "use 1.33 or later")
    elif is_built and kubernetes.version not in lab.PINS:
        hint = f"use {' or '.join(lab.PINS)}, or name your own `sources`"
        yield Problem((*SECTION, "version"), "a lab cannot build this version", hint)
    if not (is_built or sources.programs):
        yield Problem(path, "`programs` is missing", "name the makers' download URL, or a directory")
    if kubernetes.charts and not (is_built or sources.helm):
        yield Problem(path, "`helm` is missing, which `charts` needs", "name its URL or its path")
    for field in ("programs", "helm"):
        if (getattr(sources, field) or "").startswith("http://") and not sources.checksums:
            yield Problem(
                (*path, field), "anybody on the way could change these files", "use https, or `checksums`"
            )
    for name, chart in kubernetes.charts.items():
        if not (chart.is_local or chart.version):
            yield Problem((*SECTION, "charts", name), "`version` is missing", "name the chart's exact version")


def hours(duration: str) -> float:
    """Return the hours of a duration in Go's notation.

    >>> hours("1h30m0s")
    1.5
    """
    parts = re.findall(r"(\d+(?:\.\d+)?)([hms])(?![a-z])", duration)
    return sum(float(number) / {"h": 1, "m": 60, "s": 3600}[unit] for number, unit in parts)


def check_own_documents(_: Topology, kubernetes: Kubernetes) -> Iterator[Problem]:
    """Report documents that kubeadm would not take, or that set what the cluster must decide."""
    path = (*SECTION, "kubeadm")
    try:
        documents = own_documents(kubernetes.kubeadm or "")
    except ValueError as error:
        yield Problem(path, f"this is not a list of YAML documents: {error}", "separate them with ---")
        return
    for document in documents:
        if (kind := str(document.get("kind"))) not in KINDS:
            yield Problem(path, f"a document has the kind {kind}", f"give each a `kind`: {ALL_KINDS}")
        elif document.get("apiVersion", KINDS[kind]) != KINDS[kind]:
            yield Problem(path, f"{kind} must have the apiVersion {KINDS[kind]}", "convert it, and leave that out")
        for key in (key for key in key_paths(document) if key in RESERVED):
            hint = f"use `kubernetes.{RESERVED[key]}`" if RESERVED[key] else "remove it"
            yield Problem(path, f"the cluster sets `{key}` itself", hint)
        if hours(str(document.get("certificateValidityPeriod", "8760h"))) < MIN_CERTIFICATE_HOURS:
            message = "certificates with this `certificateValidityPeriod` could expire between two daily renewals"
            yield Problem(path, message, f"use at least {MIN_CERTIFICATE_HOURS}h")


def check_data(topology: Topology, kubernetes: Kubernetes) -> Iterator[Problem]:
    """Report volumes whose share a node lacks, and an ambiguous name."""
    for name, volume in kubernetes.volumes.items():
        path, share = (*SECTION, "volumes", name, "share"), topology.shares.get(volume.share)
        if not share:
            hint = did_you_mean(volume.share, topology.shares) or "add it"
            yield Problem(path, f'there is no "{volume.share}" under shares', hint)
        elif missing := [
            node for node in kubernetes.pod_nodes if node in topology.nodes and node not in share.mounting_nodes
        ]:
            hint = f"add them to `shares.{volume.share}.mount.nodes`"
            yield Problem(path, f"{', '.join(missing)} can run pods, but cannot reach the share", hint)
    if NAME in (*topology.databases, *topology.caches, *topology.coordination):
        yield Problem(SECTION, f"another service is named `{NAME}`, so commands would be ambiguous", "rename it")


def rules(topology: Topology) -> Iterator[Problem]:
    """Report all problems of the section."""
    for check in (check_nodes, check_ranges, check_sources, check_own_documents, check_data):
        yield from check(topology, topology.kubernetes) if topology.kubernetes else ()


def software(topology: Topology) -> Iterator[Software]:
    """Yield the packages that some systems lack. A backup node needs a new etcd to test the snapshots."""
    if kubernetes := topology.kubernetes:
        yield Software((), kubernetes.nodes, NAME, "Kubernetes")
        if topology.backup and kubernetes.backup:
            yield Software((), topology.backup.nodes, NAME, "the backup of Kubernetes")
