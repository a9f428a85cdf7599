"""Rules on databases: quorum, separate nodes, schemas and accounts."""

from collections.abc import Iterator

from cluster_cli.services.database.setting_rules import SETTING_RULES
from cluster_cli.topology.databases import MODES, RESERVED
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_cli.topology.separate_nodes import shared_nodes

MOST_MEMBERS = 9  # MySQL's manual, "Group Replication Limitations"
LEAST_VOTES = 3  # with two, the loss of one node is the loss of the majority
LEAST_UNDELAYED = 2  # minimum number of nodes without a delay: the primary, and a replica that can take over


def the_engine_has_the_mode(topology: Topology) -> Iterator[Problem]:
    """Report modes that the engine does not support."""
    for name, database in topology.databases.items():
        if database.mode not in (has := MODES[database.engine]):
            what = f"{database.engine} does not support {database.mode}"
            yield Problem(("databases", name, "mode"), what, f"use {' or '.join(has)}")


def nodes_form_a_majority(topology: Topology) -> Iterator[Problem]:
    """Report groups that have an even number of votes or fewer than three, and a primary without a replica."""
    for name, database in topology.databases.items():
        path: FieldPath = ("databases", name, "nodes")
        count, votes = len(set(database.nodes)), len(set(database.voters))
        if database.mode == "replication" and count < 2:
            yield Problem(
                path, "without a replica, the data is only on the primary", "use two or, preferably, three nodes"
            )
        elif database.mode == "galera" and votes > count >= LEAST_VOTES and votes % 2 == 0:
            what = f"{count} nodes and an arbiter have {votes} votes, and an even number can split into halves"
            yield Problem(path, what, "remove `arbiter`, or add a node")
        elif database.mode != "replication" and (votes < LEAST_VOTES or votes % 2 == 0 or count < 2):
            has = "have" if count != 1 else "has"
            what = f"{count} node{'s' if count != 1 else ''} {has} no majority if half of them fail"
            hint = "use three nodes, or five"
            if database.mode == "galera" and count == 2 and database.arbiter is None:
                hint += "; or two nodes, and an `arbiter` on a third node"
            yield Problem(path, what, hint)
        elif database.mode == "group_replication" and count > MOST_MEMBERS:
            yield Problem(path, f"a group has at most {MOST_MEMBERS} nodes", "use fewer")


def the_arbiter_is_another_node(topology: Topology) -> Iterator[Problem]:
    """Report arbiters that hold data, and arbiters of databases that are not in mode galera."""
    for name, database in topology.databases.items():
        path: FieldPath = ("databases", name, "arbiter")
        if database.arbiter is None:
            continue
        if database.mode != "galera":
            yield Problem(path, f"{database.mode} has no arbiter", "remove it, or use `mode: galera`")
        if database.arbiter in database.nodes:
            what = f"{database.arbiter} holds data of {name} and already votes"
            yield Problem(path, what, "use another node")


def one_database_per_node(topology: Topology) -> Iterator[Problem]:
    """Report nodes that are in two databases."""
    return shared_nodes(topology, "databases", ("nodes", "arbiter"), topology.databases, "database")


def accounts_use_existing_schemas(topology: Topology) -> Iterator[Problem]:
    """Report accounts with rights on unknown schemas."""
    for name, database in topology.databases.items():
        for account, row in database.accounts.items():
            for i, schema in enumerate(row.schemas):
                if schema not in database.schemas:
                    hint = did_you_mean(schema, database.schemas) or f"add it to `schemas` of {name}"
                    path: FieldPath = ("databases", name, "accounts", account, "schemas", i)
                    yield Problem(path, f'there is no schema "{schema}"', hint)


def account_names_are_free(topology: Topology) -> Iterator[Problem]:
    """Report accounts with a name that is reserved for the cluster."""
    for name, database in topology.databases.items():
        for account in database.accounts:
            if account == RESERVED or account.startswith(f"{RESERVED}_"):
                what = "this account name is reserved for the cluster"
                yield Problem(("databases", name, "accounts", account), what, "give it another name")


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
                what = f"{node} is not a node of database {name}"
                yield Problem((*path, node), what, did_you_mean(node, database.nodes) or "add it to `nodes`")
        undelayed = [node for node in database.nodes if node not in database.delayed]
        if not undelayed:
            yield Problem(
                path, "all nodes are delayed, so none would take writes", "keep two nodes without a delay"
            )
        elif len(undelayed) < LEAST_UNDELAYED:
            what = f"only {undelayed[0]} is not delayed, so no other node could take over immediately"
            yield Problem(path, what, "keep two nodes without a delay: add a node, or delay fewer")


def standbys_hold_no_data(topology: Topology) -> Iterator[Problem]:
    """Report standbys of MySQL databases, and standbys that hold data of a database."""
    holds = {node: name for name, database in topology.databases.items() for node in database.nodes}
    for name, database in topology.databases.items():
        path: FieldPath = ("databases", name, "standby")
        if database.standby and database.engine != "mariadb":
            what = f"standby is not supported for {database.engine}"
            yield Problem(path, what, "remove it; for a delayed copy, use `mode: replication` with `delayed`")
        for node in database.standby:
            if node in holds:
                what = f"{node} holds data of database {holds[node]}, whose server needs the node for itself"
                yield Problem((*path, node), what, "use a node without a database")


def spares_hold_nothing(topology: Topology) -> Iterator[Problem]:
    """Report spare nodes that have another task, or that are spares for databases of different engines."""
    busy = dict.fromkeys(topology.backup.nodes if topology.backup else (), "keeps backups")
    for name, database in topology.databases.items():
        busy |= dict.fromkeys(database.standby, f"is a standby of database {name}")
        busy |= dict.fromkeys(database.voters, f"is already a node of database {name}")
    first: dict[str, tuple[str, str]] = {}
    for name, database in topology.databases.items():
        for i, node in enumerate(database.spares):
            path: FieldPath = ("databases", name, "spares", i)
            if node in busy:
                yield Problem(path, f"{node} {busy[node]}", "use a node without another task")
            other, engine = first.setdefault(node, (name, database.engine))
            if engine != database.engine:
                what = f"{node} is a spare of {other}, which is {engine}: the packages conflict"
                yield Problem(path, what, f"use another node for {database.engine}")


RULES = (
    the_engine_has_the_mode,
    nodes_form_a_majority,
    the_arbiter_is_another_node,
    one_database_per_node,
    accounts_use_existing_schemas,
    account_names_are_free,
    *SETTING_RULES,
    delayed_nodes_are_replicas,
    standbys_hold_no_data,
    spares_hold_nothing,
)
