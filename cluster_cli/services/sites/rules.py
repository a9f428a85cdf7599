"""Validation rules for second sites. A second site and the first site that it replicates are called a pair."""

from collections.abc import Iterator, Mapping

from cluster_cli.topology.databases import Database
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_cli.topology.shares import Share
from cluster_cli.topology.site_pairs import (
    SHARED_FIELDS,
    Pair,
    all_pairs,
    balancers_of,
    linked_balancers,
    pairs,
    share_pairs,
)


def check_first_sites(topology: Topology) -> Iterator[Problem]:
    """Report a `second_site.of` that is unknown, is a second site itself, or already has a second site."""
    yield from first_site_problems("database", topology.databases, pairs(topology))
    yield from first_site_problems("share", topology.shares, share_pairs(topology))


def first_site_problems(
    kind: str, entries: Mapping[str, Database | Share], pairs_by_name: Mapping[str, Pair]
) -> Iterator[Problem]:
    """Yield the problems of `check_first_sites` for one section of the topology."""
    for name, entry in entries.items():
        if entry.second_site is None:
            continue
        first = entry.second_site.of
        path: FieldPath = (f"{kind}s", name, "second_site", "of")
        if first not in entries:
            hint = did_you_mean(first, entries) or f"name another entry under `{kind}s`"
            yield Problem(path, f'there is no {kind} "{first}"', hint)
        elif entries[first].second_site:
            yield Problem(path, f"{first} is a second site itself", f"name a {kind} without `second_site`")
        elif (second := pairs_by_name[first].second) != name:
            yield Problem(path, f"{first} already has a second site, {second}", "remove one of the second sites")


def check_share_sites(topology: Topology) -> Iterator[Problem]:
    """Report nodes that are at both sites of a share, and two-site shares named like a database or a cache."""
    for pair in share_pairs(topology).values():
        first, second = (topology.shares[site] for site in pair.sites)
        if node := next((member for member in second.members if member in first.members), None):
            field_path: FieldPath = ("shares", pair.second, "arbiter" if node == second.arbiter else "nodes")
            yield Problem(
                field_path, f"{node} already has a brick of share {pair.first}", "use nodes at another site"
            )
        for name in pair.sites:
            if name in topology.databases or name in topology.caches:
                message = (
                    f"a database or cache is also named {name}, so `cluster site switch {name}` would be ambiguous"
                )
                yield Problem(("shares", name), message, "rename whichever is new")


def check_shared_settings(topology: Topology) -> Iterator[Problem]:
    """Report pairs whose sites differ in one of SHARED_FIELDS, or in which only one site has a load balancer."""
    for pair in pairs(topology).values():
        first, second = (topology.databases[site] for site in pair.sites)
        for field in SHARED_FIELDS:
            if getattr(first, field) != getattr(second, field):
                message = f"a second site must have the same `{field}` as its first site"
                yield Problem(
                    ("databases", pair.second, field), message, f"remove it here, and set it in {pair.first}"
                )
        if bool(first.through) != bool(second.through):
            with_balancer, without_balancer = pair.sites if first.through else reversed(pair.sites)
            message = f"{with_balancer} has a load balancer, but {without_balancer} has none"
            yield Problem(("databases", without_balancer), message, "set `through` for both sites, or for neither")


def check_witness(topology: Topology) -> Iterator[Problem]:
    """Report a witness that would fail together with a site, and a `lease` without a witness.

    The witness is a node at a third site. `lease` is how long a site continues to accept writes after it loses
    contact with both the witness and the other site.
    """
    for pair in all_pairs(topology):
        witness, path = pair.settings.witness, pair.path
        sites = {name: node.site for name, node in topology.nodes.items()}
        if witness is None:
            if "lease" in pair.settings.model_fields_set:
                yield Problem((*path, "lease"), "a lease needs a witness", "add `witness`, or remove `lease`")
        elif witness in pair.data_nodes:
            yield Problem(
                (*path, "witness"), f"{witness} holds data of {pair.first}", "use a node at a third site"
            )
        elif (site := sites.get(witness)) and site in {sites.get(node) for node in pair.data_nodes}:
            message = f"{witness} is at site {site}, so it would fail together with nodes of the {pair.kind}"
            yield Problem((*path, "witness"), message, "use a node at a third site")


def check_linked_backends(topology: Topology) -> Iterator[Problem]:
    """Report backends that would share a haproxy stick table although they have different servers.

    The load balancers of both sites exchange their stick tables, and backends with the same name share one table.
    """
    linked = (
        linked_balancers(topology, name) for pair in pairs(topology) for name in balancers_of(topology, pair)
    )
    for balancers in dict.fromkeys(linked):
        seen: dict[str, tuple[str, tuple[str, ...]]] = {}
        for balancer in balancers:
            for name, backend in topology.load_balancers[balancer].backends.items():
                if backend.one_at_a_time:
                    other, servers = seen.setdefault(name, (balancer, backend.server_names))
                    if servers != backend.server_names:
                        message = (
                            f"it would share a stick table with {other}'s backend of the same name, "
                            "which has different servers"
                        )
                        yield Problem(
                            ("load_balancers", balancer, "backends", name), message, "rename one of them"
                        )


RULES = (
    check_first_sites,
    check_share_sites,
    check_shared_settings,
    check_witness,
    check_linked_backends,
)
