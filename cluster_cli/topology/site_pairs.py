"""Find the databases and shares that have two sites.

Each site is a separate entry under `databases` or `shares`. The two entries together are called a pair. A pair can
have a witness, which is a node at a third site. The witness stores none of the pair's data.
"""

from collections.abc import Mapping
from dataclasses import dataclass

from cluster_cli.topology.cache import cached_per_topology
from cluster_cli.topology.databases import Database, SecondSite
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath
from cluster_cli.topology.shares import Share, ShareSite

SITE_PORT = 9203  # the witness and the nodes of both sites exchange their state on this port (mutual TLS)
SHARED_FIELDS = ("engine", "mode", "ports", "schemas", "accounts")  # these cannot differ between the sites
INHERITED_FIELDS = (*SHARED_FIELDS, "settings", "my_cnf", "max_lag", "memory_percent")


@dataclass(frozen=True)
class Pair:
    """The two sites of a database or a share.

    Attributes:
        first: The name of the first site. It is also used as the name of the pair.
        second: The name of the second site.
        data_nodes: The nodes of the first site, followed by the nodes of the second site.
        kind: "database" or "share".
    """

    first: str
    second: str
    settings: SecondSite
    data_nodes: tuple[str, ...]
    kind: str = "database"

    @property
    def is_share(self) -> bool:
        """Return whether the sites are shares."""
        return self.kind == "share"

    @property
    def path(self) -> FieldPath:
        """Return the field path of `settings` in the topology."""
        return f"{self.kind}s", self.second, "second_site"

    @property
    def sites(self) -> tuple[str, str]:
        """Return the names of both sites."""
        return self.first, self.second

    @property
    def nodes(self) -> tuple[str, ...]:
        """Return the nodes of both sites, and the witness."""
        return (*self.data_nodes, self.settings.witness) if self.settings.witness else self.data_nodes

    def other(self, site: str) -> str:
        """Return the name of the other site."""
        return self.second if site == self.first else self.first


@cached_per_topology
def pairs(topology: Topology) -> Mapping[str, Pair]:
    """Return the database pairs, by the name of their first site."""
    return pairs_among(topology.databases, "database")


@cached_per_topology
def share_pairs(topology: Topology) -> Mapping[str, Pair]:
    """Return the share pairs, by the name of their first site."""
    return pairs_among(topology.shares, "share")


def pairs_among(entries: Mapping[str, Database | Share], kind: str) -> Mapping[str, Pair]:
    """Return the pairs in one section. Entries that cannot form a pair are skipped; validation reports them."""
    result: dict[str, Pair] = {}
    for name, second in entries.items():
        settings = second.second_site
        if settings and (first := entries.get(settings.of)) and not first.second_site:
            nodes = (*data_nodes(first), *data_nodes(second))
            result.setdefault(settings.of, Pair(settings.of, name, settings, nodes, kind))
    return result


def data_nodes(site: Database | Share) -> tuple[str, ...]:
    """Return the data nodes of a site. For a share, they include the arbiter."""
    return site.members if isinstance(site, Share) else site.nodes


def all_pairs(topology: Topology) -> tuple[Pair, ...]:
    """Return the database pairs, followed by the share pairs."""
    return *pairs(topology).values(), *share_pairs(topology).values()


def site_nodes(topology: Topology, pair: Pair, site: str) -> tuple[str, ...]:
    """Return the data nodes at one of a pair's sites."""
    return data_nodes(topology.shares[site] if pair.is_share else topology.databases[site])


def share_site_settings(topology: Topology, pair: Pair) -> ShareSite:
    """Return the `second_site` settings of a share pair."""
    settings = topology.shares[pair.second].second_site
    assert settings
    return settings


def share_pair_of(topology: Topology, share: str) -> Pair | None:
    """Return the pair to which a share belongs, or None if the share has only one site."""
    return next((pair for pair in share_pairs(topology).values() if share in pair.sites), None)


def pair_of(topology: Topology, database: str) -> Pair | None:
    """Return the pair to which a database belongs, or None if the database has only one site."""
    return next((pair for pair in pairs(topology).values() if database in pair.sites), None)


def pairs_on(topology: Topology, node: str) -> tuple[Pair, ...]:
    """Return the pairs in which a node holds data or is the witness."""
    return tuple(pair for pair in all_pairs(topology) if node in pair.nodes)


def first_site(topology: Topology, database: str) -> str:
    """Return the name of a database's first site.

    At both sites, this name determines the passwords, the GTID domain and the load balancer backends.
    """
    pair = pair_of(topology, database)
    return pair.first if pair else database


def other_site_nodes(topology: Topology, database: str) -> tuple[str, ...]:
    """Return the nodes of a database's other site. The result is empty if the database has only one site."""
    pair = pair_of(topology, database)
    return topology.databases[pair.other(database)].nodes if pair else ()


def writer_candidates(topology: Topology, database: str) -> tuple[str, ...]:
    """Return the nodes to which load balancers can send a database's writes, in the backend's order."""
    pair = pair_of(topology, database)
    return pair.data_nodes if pair else topology.databases[database].nodes


def balancers_of(topology: Topology, database: str) -> tuple[str, ...]:
    """Return the names of the load balancers through which clients reach a database, at either site."""
    pair = pair_of(topology, database)
    names = (topology.databases[site].through for site in (pair.sites if pair else (database,)))
    return tuple(dict.fromkeys(name for name in names if name and name in topology.load_balancers))


@cached_per_topology
def linked_balancers(topology: Topology, balancer: str) -> tuple[str, ...]:
    """Return `balancer`, and the load balancers that must agree with it on which node gets a database's writes."""
    linked, groups = {balancer}, [set(balancers_of(topology, name)) for name in pairs(topology)]
    while overlapping := [group for group in groups if group & linked and not group <= linked]:
        linked = linked.union(*overlapping)
    return tuple(name for name in topology.load_balancers if name in linked)


def with_inherited_fields(topology: Topology) -> Topology:
    """Return a topology in which each database's second site inherits its unset fields from the first site."""
    return copy_with_inherited_fields(topology) if pairs(topology) else topology


@cached_per_topology
def copy_with_inherited_fields(topology: Topology) -> Topology:
    """Return a copy of the topology in which second sites have inherited their unset fields."""
    databases = topology.databases
    second_sites = {
        pair.second: inherit(databases[pair.second], databases[pair.first]) for pair in pairs(topology).values()
    }
    return topology.model_copy(update={"databases": databases | second_sites})


def inherit(second: Database, first: Database) -> Database:
    """Return `second` with its unset fields taken from `first`. The server settings of both are merged."""
    missing = {name: getattr(first, name) for name in INHERITED_FIELDS if name not in second.model_fields_set}
    return second.model_copy(update=missing | {"settings": first.settings | second.settings})


def is_inherited(topology: Topology, path: FieldPath) -> bool:
    """Return whether a path points into a field that a second site inherits from its first site.

    Problems in such a field are reported only for the first site.
    """
    database = topology.databases.get(str(path[1])) if len(path) > 2 and path[0] == "databases" else None
    if database is None or database.second_site is None:
        return False
    return path[2] in INHERITED_FIELDS and path[2] not in database.model_fields_set
