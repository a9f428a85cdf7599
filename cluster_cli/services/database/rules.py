"""Validate the databases of a topology: their quorum, nodes, schemas and accounts."""

from collections.abc import Iterator

from cluster_cli.services.database.setting_rules import SETTING_RULES
from cluster_cli.topology.databases import MODES, RESERVED_PREFIX
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_cli.topology.separate_nodes import shared_node_problems

MAX_MEMBERS = 9  # see "Group Replication Limitations" in MySQL's manual
MIN_VOTES = 3  # with two votes, losing one node means losing the majority
MIN_UNDELAYED = 2  # minimum number of nodes without a delay: the primary, and a replica that can take over


def engine_supports_mode(topology: Topology) -> Iterator[Problem]:
    """Report modes that the engine does not support."""
    for name, database in topology.databases.items():
        if database.mode not in (supported := MODES[database.engine]):
            message = f"{database.engine} does not support {database.mode}"
            yield Problem(("databases", name, "mode"), message, f"use {' or '.join(supported)}")


def nodes_form_a_majority(topology: Topology) -> Iterator[Problem]:
    """Report unsuitable numbers of nodes.

    In mode `replication`, the primary needs at least one replica. The other modes form a group, which needs an odd
    number of votes, and at least three. Group Replication also limits the size of the group.
    """
    for name, database in topology.databases.items():
        path: FieldPath = ("databases", name, "nodes")
        count, votes = len(set(database.nodes)), len(set(database.voters))
        if database.mode == "replication" and count < 2:
            yield Problem(
                path,
                "without a replica, the data is only on the primary",
                "use at least two nodes, preferably three",
            )
        elif database.mode == "galera" and votes > count >= MIN_VOTES and votes % 2 == 0:
            message = f"{count} nodes and an arbiter have {votes} votes, so a partition can cause a tie"
            yield Problem(path, message, "remove `arbiter`, or add a node")
        elif database.mode != "replication" and (votes < MIN_VOTES or votes % 2 == 0 or count < 2):
            verb = "have" if count != 1 else "has"
            message = f"{count} node{'s' if count != 1 else ''} {verb} no majority if half of them fail"
            hint = "use three or five nodes"
            if database.mode == "galera" and count == 2 and database.arbiter is None:
                hint += ", or add an `arbiter` on a third node"
            yield Problem(path, message, hint)
        elif database.mode == "group_replication" and count > MAX_MEMBERS:
            yield Problem(path, f"a group has at most {MAX_MEMBERS} nodes", "use fewer nodes")


def arbiter_is_separate_node(topology: Topology) -> Iterator[Problem]:
    """Report arbiters (nodes that only vote) that are also data nodes, or are used outside mode `galera`."""
    for name, database in topology.databases.items():
        path: FieldPath = ("databases", name, "arbiter")
        if database.arbiter is None:
            continue
        if database.mode != "galera":
            yield Problem(path, f"{database.mode} does not support an arbiter", "remove it, or use `mode: galera`")
        if database.arbiter in database.nodes:
            message = f"{database.arbiter} is a data node of {name}, so it already has a vote"
            yield Problem(path, message, "use another node")


def one_database_per_node(topology: Topology) -> Iterator[Problem]:
    """Report nodes that are in two databases."""
    return shared_node_problems(topology, "databases", ("nodes", "arbiter"), topology.databases, "database")


def accounts_use_existing_schemas(topology: Topology) -> Iterator[Problem]:
    """Report accounts with privileges on unknown schemas."""
    for name, database in topology.databases.items():
        for account, settings in database.accounts.items():
            for i, schema in enumerate(settings.schemas):
                if schema not in database.schemas:
                    hint = did_you_mean(schema, database.schemas) or f"add it to `schemas` of {name}"
                    path: FieldPath = ("databases", name, "accounts", account, "schemas", i)
                    yield Problem(path, f'there is no schema "{schema}"', hint)


def account_names_are_not_reserved(topology: Topology) -> Iterator[Problem]:
    """Report accounts with a name that is reserved for the cluster."""
    for name, database in topology.databases.items():
        for account in database.accounts:
            if account == RESERVED_PREFIX or account.startswith(f"{RESERVED_PREFIX}_"):
                message = "this account name is reserved for the cluster"
                yield Problem(("databases", name, "accounts", account), message, "give it another name")


def delayed_nodes_are_replicas(topology: Topology) -> Iterator[Problem]:
    """Report delayed nodes outside mode `replication`, and databases with fewer than two undelayed nodes."""
    for name, database in topology.databases.items():
        path: FieldPath = ("databases", name, "delayed")
        if not database.delayed:
            continue
        if database.mode != "replication":
            yield Problem(
                path, f"{database.mode} does not support delayed nodes", "remove it, or use `mode: replication`"
            )
            continue
        for node in database.delayed:
            if node not in database.nodes:
                message = f"{node} is not a node of database {name}"
                yield Problem((*path, node), message, did_you_mean(node, database.nodes) or "add it to `nodes`")
        undelayed = [node for node in database.nodes if node not in database.delayed]
        if not undelayed:
            yield Problem(
                path, "all nodes are delayed, so none would accept writes", "keep two nodes without a delay"
            )
        elif len(undelayed) < MIN_UNDELAYED:
            message = f"only {undelayed[0]} is not delayed, so no other node could take over immediately"
            yield Problem(path, message, "two nodes must have no delay: add a node, or remove a delay")


def standbys_hold_no_data(topology: Topology) -> Iterator[Problem]:
    """Report standbys of MySQL databases, and standbys that are also data nodes of a database.

    A standby is a node outside a database's `nodes` that keeps a replica of the database for local use.
    """
    database_by_node = {node: name for name, database in topology.databases.items() for node in database.nodes}
    for name, database in topology.databases.items():
        path: FieldPath = ("databases", name, "standby")
        if database.standby and database.engine != "mariadb":
            message = f"standby is not supported for {database.engine}"
            yield Problem(path, message, "remove it; for a delayed copy, use `mode: replication` with `delayed`")
        for node in database.standby:
            if node in database_by_node:
                message = (
                    f"{node} is a data node of database {database_by_node[node]}, so it cannot also be a standby"
                )
                yield Problem((*path, node), message, "use a node without a database")


def spares_are_unused(topology: Topology) -> Iterator[Problem]:
    """Report spare (replacement) nodes that are already in use, or are shared by MariaDB and MySQL databases."""
    current_use = dict.fromkeys(topology.backup.nodes if topology.backup else (), "stores backups")
    for name, database in topology.databases.items():
        current_use |= dict.fromkeys(database.standby, f"is a standby of database {name}")
        current_use |= dict.fromkeys(database.voters, f"is already a node of database {name}")
    first_database: dict[str, tuple[str, str]] = {}
    for name, database in topology.databases.items():
        for i, node in enumerate(database.spares):
            path: FieldPath = ("databases", name, "spares", i)
            if node in current_use:
                yield Problem(path, f"{node} {current_use[node]}", "use a node that has no other purpose")
            other, engine = first_database.setdefault(node, (name, database.engine))
            if engine != database.engine:
                message = f"{node} is a spare of {other}, which uses {engine}, and the engines' packages conflict"
                yield Problem(path, message, f"use another node for {database.engine}")


RULES = (
    engine_supports_mode,
    nodes_form_a_majority,
    arbiter_is_separate_node,
    one_database_per_node,
    accounts_use_existing_schemas,
    account_names_are_not_reserved,
    *SETTING_RULES,
    delayed_nodes_are_replicas,
    standbys_hold_no_data,
    spares_are_unused,
)
