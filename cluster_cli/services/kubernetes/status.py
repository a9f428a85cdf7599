"""Compute the state of Kubernetes from its nodes' replies. This module does no I/O."""

from collections.abc import Iterator
from pathlib import PurePosixPath
from typing import Any, TypedDict

from cluster_cli.base.counts import count
from cluster_cli.contract.document import Document
from cluster_cli.contract.members import majority
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.contract.unknown import state_text, unknown_nodes, unknown_problem
from cluster_cli.topology.model import Topology

PROGRAM = "python3 -IB /usr/local/lib/cluster/kubernetes"
VOTING_STATES = ("leader", "follower")


class ServerRow(TypedDict):
    """A node of the control plane. `etcd` is its member's state; `down` lists its other failed servers."""

    etcd: str | None
    etcd_version: str | None
    down: list[str]


class NodeRow(TypedDict):
    """A node. `ready` and `cordoned` are None if no API has answered, or if it does not know the node."""

    version: str | None
    ready: bool | None
    cordoned: bool | None


class KubernetesRow(TypedDict, total=False):
    """The part `kubernetes` of the status document; empty without that section."""

    version: str
    leader: str | None
    writable: bool
    may_fail: int
    control_plane: dict[str, ServerRow]
    nodes: dict[str, NodeRow]
    dns_pods: int | None
    other_members: list[str]
    unknown: list[str]
    volumes_without_backup: list[str]


def describe(answers: QueryResults) -> KubernetesRow:
    """Return the state of the cluster."""
    if not (kubernetes := answers.topology.kubernetes):
        return {}
    outcomes = answers.for_query("kubernetes")
    replies: dict[str, dict[str, Any]] = {node: outcomes[node].json({}) for node in kubernetes.nodes}
    view = next((reply for reply in replies.values() if "nodes" in reply), {})
    servers = {node: server_row(replies[node]) for node in kubernetes.control_plane}
    voting = [row for row in servers.values() if row["etcd"] in VOTING_STATES]
    known = view.get("nodes", {})
    return {
        "version": kubernetes.version,
        "leader": next((node for node, row in servers.items() if row["etcd"] == "leader"), None),
        "writable": any("kube-apiserver" not in row["down"] for row in voting),
        "may_fail": max(0, len(voting) - majority(view.get("members", servers))),
        "control_plane": servers,
        "nodes": {
            node: {
                "version": reply.get("version") or None,
                "ready": known.get(node, {}).get("ready"),
                "cordoned": known.get(node, {}).get("cordoned"),
            }
            for node, reply in replies.items()
        },
        "dns_pods": view.get("dns"),
        "other_members": [name for name in view.get("members", ()) if name not in servers],
        "unknown": unknown_nodes(outcomes, kubernetes.nodes),
        "volumes_without_backup": volumes_without_backup(answers.topology, view.get("volumes", {})),
    }


def volumes_without_backup(topology: Topology, paths: dict[str, str]) -> list[str]:
    """Return the PersistentVolumes that are in no backed-up path; none if the cluster has no backups at all."""
    if not topology.backup:
        return []
    saved = [path for name, it in topology.backup.files.items() if name != "kubernetes" for path in it.paths]
    saved += [it.mount.path for it in topology.shares.values() if it.mount]  # `cluster status` names those itself
    return [name for name, path in paths.items() if not any(map(PurePosixPath(path).is_relative_to, saved))]


def server_row(reply: dict[str, Any]) -> ServerRow:
    """Return the state of a node's servers."""
    etcd, servers = reply.get("etcd", {}), reply.get("servers", {"kube-apiserver": False})
    down = [name for name, is_up in servers.items() if not is_up]
    return {"etcd": etcd.get("state"), "etcd_version": etcd.get("version"), "down": down}


def problems(topology: Topology, document: Document) -> Iterator[StatusProblem]:
    """Yield what keeps the cluster from working, or from surviving a failure."""
    if not (row := STATUS.of(document)):
        return
    if not row["writable"]:
        silent = [node for node in row["unknown"] if node in row["control_plane"]]
        text = "the API of Kubernetes accepts no writes"
        yield unknown_problem(f"unknown whether {text}", silent) if silent else StatusProblem(text)
    yield from (StatusProblem(f"etcd still has the member {name}", "cluster up") for name in row["other_members"])
    if row["dns_pods"] == 0:
        yield StatusProblem("no pod of CoreDNS is ready")
    for node, state in row["nodes"].items():
        if document["nodes"][node]["reachable"] and node not in row["unknown"]:
            logs, server = f"cluster logs -n {node} -s kubelet", row["control_plane"].get(node)
            for name in [*(["etcd"] if not server["etcd"] else []), *server["down"]] if server else ():
                yield StatusProblem(f"{node}: {name} does not work", logs)
            if server and server["etcd"] == "full":
                yield StatusProblem(f"{node}: etcd has used up its quota; delete objects, and defragment it")
            if row["dns_pods"] is not None and not state["ready"]:
                yield StatusProblem(f"{node} is not ready in Kubernetes", logs)
            if state["cordoned"] is False and topology.nodes[node].drained:
                yield StatusProblem(f"{node} is drained, but still gets pods", "cluster up")


def rows(row: KubernetesRow) -> Iterator[tuple[str, str]]:
    """Yield the rows for the table of `cluster status`."""
    if not row:
        return
    spare = f"{count(row['may_fail'], 'more node')} of the control plane can fail"
    summary = spare if row["may_fail"] else "if one more node of the control plane fails, writes will stop"
    yield "kubernetes", summary if row["writable"] else "no writes are known to work"
    members = row["control_plane"].items()
    yield (
        "",
        "etcd: " + ", ".join(f"{node} {state_text(it['etcd'], node, row['unknown'])}" for node, it in members),
    )
    words = {True: "ready", False: "not ready", None: "not known"}
    groups: dict[str, list[str]] = {}
    for node, state in row["nodes"].items():
        text = f"{state['version'] or '?'} {words[state['ready']]}{', cordoned' if state['cordoned'] else ''}"
        groups.setdefault(text, []).append(node)
    yield from (("", f"{text}: {', '.join(nodes)}") for text, nodes in groups.items())
    if row["volumes_without_backup"]:
        yield "", f"PersistentVolumes without a backup: {', '.join(row['volumes_without_backup'])}"
    if any(state["version"] not in (None, row["version"]) for state in row["nodes"].values()):
        yield "", f"the topology has {row['version']}; next: cluster upgrade --kubernetes {row['version']}"


STATUS: Status[KubernetesRow] = Status(
    "kubernetes",
    lambda _, host: {"kubernetes": f"{PROGRAM} status"} if "kubernetes" in host.groups else {},
    describe,
    problems,
    rows,
)
