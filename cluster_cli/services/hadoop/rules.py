"""Validate the section `hadoop`."""

import re
from collections import Counter
from collections.abc import Iterator
from itertools import permutations
from pathlib import PurePosixPath

from cluster_cli.contract.members import majority
from cluster_cli.services.hadoop.network import NAME, SECTION
from cluster_cli.services.hadoop.properties import ZNODE
from cluster_cli.services.hadoop.security import check_kerberos
from cluster_cli.services.hadoop.variables import LAB_CHECKSUMS
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.hadoop import Hadoop
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem, did_you_mean

MIN_HEAP_MIB, MIN_SITES = 128, 3
RESERVED = re.compile(
    r"fs\.defaultFS|dfs\.(nameservices|hosts.*|ha\.(namenodes|automatic-failover|fencing).*|.*(address|\.dir).*)"
    r"|ha\.zookeeper\.(quorum|auth|acl)|hadoop\.security\.auth(entic|oriz)ation"
    r"|(dfs|yarn|hadoop\.http)\..*(principal|keytab|http\.policy).*|ssl\..*"
    r"|yarn\.(resource|node)manager\.(ha\..*|zk-(address|auth|acl)|store\.class|.*(address|hostname).*)"
)
FIELDS = {  # properties that a field sets
    "dfs.replication": "replication",
    "dfs.datanode.data.dir": "directories",
    "dfs.namenode.heartbeat.recheck-interval": "dead_after",
    "yarn.nodemanager.resource.memory-mb": "yarn.memory",
    "yarn.nodemanager.resource.cpu-vcores": "yarn.cores",
}


def check_counts(_: Topology, hadoop: Hadoop) -> Iterator[Problem]:
    """Report groups of servers that cannot survive a failure."""
    pairs = {("namenodes",): hadoop.namenodes, ("yarn", "resourcemanagers"): hadoop.servers["resourcemanager"]}
    for path, nodes in pairs.items():
        if nodes and len(nodes) != 2:
            message = f"failover needs an active server and a standby, but the list has {len(nodes)}"
            yield Problem((*SECTION, *path), message, "use two nodes")
    if len(hadoop.journalnodes) not in (3, 5):
        message = f"each change needs a majority of the JournalNodes, and the list has {len(hadoop.journalnodes)}"
        yield Problem((*SECTION, "journalnodes"), message, "use three or five nodes")
    if len(hadoop.datanodes) < hadoop.replication:
        message = f"each block has {hadoop.replication} copies, but the list has {len(hadoop.datanodes)}"
        yield Problem((*SECTION, "datanodes"), message, "add nodes, or lower `replication`")


def check_sites(topology: Topology, hadoop: Hadoop) -> Iterator[Problem]:
    """Report a site whose loss would stop HDFS, if the cluster has enough sites to avoid that."""
    if len({node.site for node in topology.nodes.values() if node.site}) < MIN_SITES:
        return
    for field, nodes in (("namenodes", hadoop.namenodes), ("journalnodes", hadoop.journalnodes)):
        for site, number in Counter(topology.nodes[node].site for node in nodes if node in topology.nodes).items():
            if site and number >= max(2, majority(nodes)):
                message = f"{number} of {len(nodes)} nodes are at site `{site}`, so HDFS will stop if it fails"
                yield Problem((*SECTION, field), message, "use nodes at different sites")


def check_election(topology: Topology, hadoop: Hadoop) -> Iterator[Problem]:
    """Report a coordination service in which the servers cannot elect the active one."""
    name, path = hadoop.coordination, (*SECTION, "coordination")
    if not (service := topology.coordination.get(name)):
        hint = did_you_mean(name, topology.coordination) or "add it to `coordination`, with `engine: zookeeper`"
        yield Problem(path, f"there is no coordination service `{name}`", hint)
        return
    if service.engine != "zookeeper":
        yield Problem(path, f"Hadoop needs ZooKeeper, but `{name}` is {service.engine}", "set `engine: zookeeper`")
    candidates = dict.fromkeys((*hadoop.namenodes, *hadoop.servers["resourcemanager"]))
    if outside := [node for node in candidates if node not in (*service.nodes, *service.clients)]:
        message = f"Hadoop's NameNodes and ResourceManagers must reach `{name}`"
        yield Problem(("coordination", name), message, f"add {', '.join(outside)} to its `clients`")
    prefixes = service.accounts[NAME].prefixes if NAME in service.accounts else ()
    if ZNODE not in (prefix.rstrip("/") for prefix in prefixes):
        hint = f"add `accounts: {{{NAME}: {{prefixes: [{ZNODE}/]}}}}`"
        yield Problem(("coordination", name), f"Hadoop needs an account for its znodes in {ZNODE}", hint)


def check_source(topology: Topology, hadoop: Hadoop) -> Iterator[Problem]:
    """Report software that cannot be fetched or checked."""
    if hadoop.source and not hadoop.checksum:
        hint = "set `checksum` to the digits in Apache's file hadoop-VERSION.tar.gz.sha512"
        yield Problem((*SECTION, "source"), "the archive needs a checksum", hint)
    if hadoop.source:
        return
    if hadoop.checksum or not topology.traits.builds_images:
        hint = "set `source` to the URL or path of hadoop-VERSION.tar.gz, and `checksum` to its SHA-512"
        message = "`checksum` needs `source`" if hadoop.checksum else "only a lab fetches Hadoop by itself"
        yield Problem(SECTION, message, hint)
    elif hadoop.version not in LAB_CHECKSUMS:
        hint = f"use {' or '.join(LAB_CHECKSUMS)}, or set `source` and `checksum`"
        yield Problem((*SECTION, "version"), f"a lab cannot fetch Hadoop {hadoop.version}", hint)


def check_resources(_: Topology, hadoop: Hadoop) -> Iterator[Problem]:
    """Report heaps that are too small, and directories that overlap."""
    for field, size in (("namenode_memory", hadoop.namenode_memory), ("server_memory", hadoop.server_memory)):
        if mebibytes(size) < MIN_HEAP_MIB:
            yield Problem((*SECTION, field), f"{size} is too little for a server", f"use at least {MIN_HEAP_MIB}m")
    nested = {
        pair for pair in permutations(hadoop.directories, 2) if PurePosixPath(pair[0]).is_relative_to(pair[1])
    }
    for inner, outer in sorted(nested):
        yield Problem(
            (*SECTION, "directories"), f"{inner} overlaps with {outer}", "use one directory on each disk"
        )


def check_settings(_: Topology, hadoop: Hadoop) -> Iterator[Problem]:
    """Report the user's properties that the topology already decides."""
    for name in hadoop.settings:
        if name in FIELDS:
            yield Problem((*SECTION, "settings", name), "a field sets this property", f"use `{FIELDS[name]}`")
        elif RESERVED.fullmatch(name):
            message = "the cluster's ports, data or failover depend on this property"
            yield Problem((*SECTION, "settings", name), message, "remove it")


def rules(topology: Topology) -> Iterator[Problem]:
    """Report all problems of the section."""
    checks = (
        check_counts,
        check_sites,
        check_election,
        check_source,
        check_resources,
        check_settings,
        check_kerberos,
    )
    for check in checks:
        yield from check(topology, topology.hadoop) if topology.hadoop else ()
