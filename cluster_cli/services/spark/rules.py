"""Validate the section `spark`."""

import re
from collections.abc import Iterator
from pathlib import PurePosixPath

from cluster_cli.contract.software import Software
from cluster_cli.services.spark.network import NAME, SECTION
from cluster_cli.services.spark.properties import RESERVED, ZNODE
from cluster_cli.services.spark.variables import LAB_CHECKSUMS
from cluster_cli.topology.fields import mebibytes
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem, did_you_mean
from cluster_cli.topology.spark import Spark

MIN_SERVER_MIB, MIN_EXECUTOR_MIB = 128, 450
EXECUTOR_MEMORY = "spark.executor.memory"


def check_election(topology: Topology, spark: Spark) -> Iterator[Problem]:
    """Report masters that cannot agree on the active one."""
    name, path = spark.coordination, (*SECTION, "coordination")
    if not name:
        if len(spark.masters) > 1:
            hint = "set `coordination` to the name of a coordination service with `engine: zookeeper`"
            yield Problem(SECTION, "several masters need ZooKeeper to elect the active one", hint)
    elif not (service := topology.coordination.get(name)):
        hint = did_you_mean(name, topology.coordination) or "add it to `coordination`, with `engine: zookeeper`"
        yield Problem(path, f"there is no coordination service `{name}`", hint)
    elif service.engine != "zookeeper":
        yield Problem(path, f"Spark needs ZooKeeper, but `{name}` is {service.engine}", "set `engine: zookeeper`")
    else:
        if outside := [node for node in spark.masters if node not in (*service.nodes, *service.clients)]:
            message = f"Spark's masters must reach `{name}`"
            yield Problem(("coordination", name), message, f"add {', '.join(outside)} to its `clients`")
        if ZNODE not in (prefix.rstrip("/") for prefix in service.open_prefixes):
            message = f"Spark keeps its state in {ZNODE}, and cannot log in with a password"
            yield Problem(("coordination", name), message, f"add `open_prefixes: [{ZNODE}/]`")


def check_source(topology: Topology, spark: Spark) -> Iterator[Problem]:
    """Report software that cannot be fetched or checked."""
    if spark.source:
        if not spark.checksum:
            hint = "set `checksum`; Apache publishes it beside the archive, in a file that ends in .sha512"
            yield Problem((*SECTION, "source"), "the archive needs a checksum", hint)
    elif not topology.traits.builds_images:
        hint = "set `source` to the URL or path of Apache's archive, and `checksum` to its SHA-512"
        yield Problem(SECTION, "only a lab fetches Spark by itself", hint)
    elif spark.checksum:
        yield Problem((*SECTION, "checksum"), "the checksum belongs to no archive", "set `source`, or remove it")
    elif spark.version not in LAB_CHECKSUMS:
        hint = f"use {' or '.join(LAB_CHECKSUMS)}, or set `source` and `checksum`"
        yield Problem((*SECTION, "version"), f"a lab cannot fetch Spark {spark.version}", hint)


def check_history(topology: Topology, spark: Spark) -> Iterator[Problem]:
    """Report history servers that would not see the event logs."""
    path, directory = (*SECTION, "history"), spark.history.directory
    if not directory and {*spark.history_nodes} != {*spark.clients}:
        hint = "set `directory` to a directory on a share, or remove `nodes`"
        yield Problem((*path, "nodes"), "the event logs are on the disks of the clients", hint)
    users = dict.fromkeys((*spark.clients, *spark.workers, *spark.history_nodes))
    for name, share in topology.shares.items():
        is_used = directory and share.mount and PurePosixPath(directory).is_relative_to(share.mount.path)
        if is_used and (missing := [node for node in users if node not in share.mounting_nodes]):
            hint = f"add {', '.join(missing)} to `shares.{name}.mount.nodes`"
            yield Problem((*path, "directory"), f"not all nodes that need it mount the share `{name}`", hint)


def check_memory(_: Topology, spark: Spark) -> Iterator[Problem]:
    """Report heaps with which servers do not start, or with which jobs would wait forever."""
    if mebibytes(spark.server_memory) < MIN_SERVER_MIB:
        message = f"{spark.server_memory} is too little for a server"
        yield Problem((*SECTION, "server_memory"), message, f"use at least {MIN_SERVER_MIB}m")
    size = str(spark.job_settings.get(EXECUTOR_MEMORY, "1g")).lower().removesuffix("b")
    if not re.fullmatch("[0-9]+[mg]", size):
        return  # Spark knows further units
    if mebibytes(size) < MIN_EXECUTOR_MIB:
        path = (*SECTION, "job_settings", EXECUTOR_MEMORY)
        yield Problem(path, f"an executor does not start with {size}", f"use at least {MIN_EXECUTOR_MIB}m")
    elif spark.worker_memory and mebibytes(spark.worker_memory) < mebibytes(size):
        hint = f"raise it, or lower `{EXECUTOR_MEMORY}` in `job_settings`"
        yield Problem((*SECTION, "worker_memory"), f"an executor needs {size}, so jobs would wait forever", hint)


def check_settings(_: Topology, spark: Spark) -> Iterator[Problem]:
    """Report the user's properties that would undo what the cluster depends on."""
    for field, settings in (("job_settings", spark.job_settings), ("server_settings", spark.server_settings)):
        for name in (name for name in settings if name.startswith(RESERVED)):
            message = "the cluster's ports, security or failover depend on this property"
            yield Problem((*SECTION, field, name), message, "remove it")


def rules(topology: Topology) -> Iterator[Problem]:
    """Report all problems of the section."""
    if topology.spark:
        for check in (check_election, check_source, check_history, check_memory, check_settings):
            yield from check(topology, topology.spark)


def software(topology: Topology) -> Iterator[Software]:
    """Yield the packages that some systems lack. PySpark needs the same version of Python on all nodes."""
    if topology.spark:
        yield Software((), topology.spark.nodes, NAME, "Spark")
