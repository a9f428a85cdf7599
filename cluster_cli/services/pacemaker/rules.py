"""Validate the members, links, resources and constraints of the section `pacemaker`."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator
from functools import wraps

from cluster_cli.contract.members import majority
from cluster_cli.contract.service import Cluster, Rule
from cluster_cli.services.pacemaker.configuration import configuration, is_promotable, own_part, units_on
from cluster_cli.services.pacemaker.corosync import node_id
from cluster_cli.services.pacemaker.parts import clone_id
from cluster_cli.topology.addresses import cluster_subnet, separate_addresses
from cluster_cli.topology.model import Topology
from cluster_cli.topology.pacemaker import Pacemaker
from cluster_cli.topology.problems import FieldPath, Problem, did_you_mean
from cluster_cli.topology.virtual_ips import network_containing

MAX_NODES, MIN_SITES = 32, 3
FALSE = ("false", "no", "off", "0", "n")
SECTION: FieldPath = ("pacemaker",)


def check_quorum(topology: Topology, pacemaker: Pacemaker) -> Iterator[Problem]:
    """Report members whose quorum does not survive a failure."""
    size, device, path = len(pacemaker.nodes), pacemaker.quorum_device, (*SECTION, "nodes")
    if size < 3 and not (size == 2 and device):
        message = f"with {'one member' if size == 1 else 'two members'}, `pacemaker` has no quorum if a node fails"
        yield Problem(path, message, "use three members, or two and a `quorum_device`")
    elif size > MAX_NODES:
        yield Problem(path, f"Pacemaker supports at most {MAX_NODES} members", "use several clusters")
    elif device in pacemaker.nodes:
        yield Problem((*SECTION, "quorum_device"), f"{device} is a member, and votes already", "use another node")
    elif device and size % 2:
        yield Problem((*SECTION, "quorum_device"), f"{size} members cannot split into equal halves", "remove it")
    if len({node.site for node in topology.nodes.values() if node.site}) >= MIN_SITES:
        sites = Counter(topology.nodes[node].site for node in pacemaker.voters if node in topology.nodes)
        for site in (site for site, votes in sites.items() if site and votes >= majority(pacemaker.voters)):
            yield Problem(path, f"the quorum is lost if site `{site}` fails", "use nodes at three sites")
    ids: dict[int, str] = {}
    for index, node in enumerate(pacemaker.nodes):
        if (other := ids.setdefault(node_id(node), node)) != node:
            yield Problem((*path, index), f"{node} would get the same ID in Corosync as {other}", "rename one")


def check_links(topology: Topology, pacemaker: Pacemaker) -> Iterator[Problem]:
    """Report links over networks that a member is not on."""
    for index, link in enumerate(pacemaker.links):
        path = (*SECTION, "links", index)
        if link in pacemaker.links[:index]:
            yield Problem(path, f"{link} is listed twice", "remove one")
        elif link != "cluster":
            addresses = separate_addresses(topology, link)
            if missing := [node for node in pacemaker.nodes if node in topology.nodes and node not in addresses]:
                message = f"{', '.join(missing)}: no address on the network `{link}`"
                yield Problem(path, message, f"add `networks.{link}`, and put every member on it")


def check_properties(_: Topology, pacemaker: Pacemaker) -> Iterator[Problem]:
    """Report properties with which a resource could run on two nodes."""
    values = {name: str(value).lower() for name, value in pacemaker.properties.items()}
    unsafe = [name for name in ("stonith-enabled", "startup-fencing") if values.get(name) in FALSE]
    for name in (*unsafe, *(["no-quorum-policy"] if values.get("no-quorum-policy") == "ignore" else [])):
        message = "with this value, a resource could run on two nodes at once"
        yield Problem((*SECTION, "properties", name), message, "remove it")


def check_groups(topology: Topology, pacemaker: Pacemaker) -> Iterator[Problem]:
    """Report groups that are empty, or that no node can run."""
    owners: dict[str, str] = {}
    for name, group in pacemaker.groups.items():
        path, disk = (*SECTION, "groups", name), group.filesystem
        if not (disk or group.address or group.resources or group.service):
            yield Problem(path, "the group is empty", "set `address`, `filesystem`, `service` or `resources`")
        if disk and sum(map(bool, (disk.device, disk.drbd, disk.lun, disk.rbd))) != 1:
            yield Problem(
                (*path, "filesystem"), "needs one of `device`, `drbd`, `lun` and `rbd`", "set one of them"
            )
        if group.clone is not None and (group.address or (disk and disk.type.startswith(("ext", "xfs", "btrfs")))):
            message = "an address or a local file system must not be on several nodes at once"
            yield Problem((*path, "clone"), message, "remove `clone`, or move them to another group")
        for index, member in enumerate(group.resources):
            at = (*path, "resources", index)
            if member not in pacemaker.resources:
                yield Problem(at, f'there is no resource "{member}"', did_you_mean(member, pacemaker.resources))
            elif member in owners:
                yield Problem(at, f"{member} is already in the group {owners[member]}", "list it only once")
            elif pacemaker.resources[member].clone is not None:
                yield Problem(at, f"{member} is a clone", "clone the group instead, or use a colocation")
            owners.setdefault(member, name)
        for index, node in enumerate(group.nodes):
            if node in topology.nodes and node not in pacemaker.nodes:
                yield Problem((*path, "nodes", index), f"{node} is not a member", "add it to `pacemaker.nodes`")
        usable = [node for node in pacemaker.nodes_of(group) if node in topology.nodes]
        if usable and all(topology.nodes[node].drained for node in usable):
            yield Problem(path, "all nodes of the group are drained", "undrain one of them")


def check_addresses(topology: Topology, pacemaker: Pacemaker) -> Iterator[Problem]:
    """Report addresses for which a node of their group has no interface."""
    for name, group in pacemaker.groups.items():
        path = (*SECTION, "groups", name, "address")
        if not group.address or not cluster_subnet(topology):
            continue
        if not (network := network_containing(topology, group.address)):
            hint = f"use an address in {cluster_subnet(topology)}, or a resource with the parameter `nic`"
            yield Problem(path, f"{group.address} is in no network of the topology", hint)
        elif topology.traits.creates_networks and group.address == network.subnet[1]:
            yield Problem(path, f"{group.address} is the lab's gateway", "use another address")
        elif missing := [
            n for n in pacemaker.nodes_of(group) if n in topology.nodes and n not in network.addresses
        ]:
            hint = "give it one, or limit the group with `nodes`"
            yield Problem(path, f"{missing[0]} has no address in {network.subnet}", hint)


def check_names(topology: Topology, pacemaker: Pacemaker) -> Iterator[Problem]:
    """Report names that two resources would have, and operations that Pacemaker cannot tell apart."""
    names = [*pacemaker.resources, *pacemaker.groups]
    derived = {f"{name}-{part}" for name in pacemaker.groups for part in ("filesystem", "address", "service")}
    others = {*topology.databases, *topology.caches, *topology.shares, *topology.coordination}
    for kind, entries in (("resources", pacemaker.resources), ("groups", pacemaker.groups)):
        for name in entries:
            if names.count(name) > 1 or name in {*derived, *map(clone_id, names)} or name.startswith("fence-"):
                yield Problem((*SECTION, kind, name), "another resource has or may get this name", "rename it")
            elif kind == "groups" and name in others:
                message = "another service has this name, so `cluster switchover` would be ambiguous"
                yield Problem((*SECTION, kind, name), message, "rename one of them")
    for row in own_part(topology, pacemaker).primitives:
        keys = [(operation["name"], operation["interval"]) for operation in row.operations]
        if len(keys) > len({*keys}):
            message = "two operations have the same name and interval"
            yield Problem((*SECTION, "resources", row.id, "operations"), message, "give each its own `interval`")
        for name in row.params.keys() & row.secrets.keys():
            yield Problem(
                (*SECTION, "resources", row.id, "params", name), "is also in `secrets`", "remove it here"
            )


def check_constraints(topology: Topology, pacemaker: Pacemaker) -> Iterator[Problem]:
    """Report constraints that name unknown resources, nodes or roles."""
    part = own_part(topology, pacemaker)
    known = {row.id: row.clone for row in (*part.primitives, *part.resources)}
    roles = {"resource": "role", "with_resource": "with_role", "first": "first_action", "then": "then_action"}
    for kind, rows in pacemaker.constraints:
        for index, row in enumerate(rows):
            path, fields = (*SECTION, "constraints", kind, index), dict(row)
            for key, name in ((key, fields[key]) for key in roles if key in fields):
                needs_promotion = fields[roles[key]] in ("Promoted", "Unpromoted", "promote", "demote")
                if name not in known:
                    yield Problem(
                        (*path, key), f'there is no resource or group "{name}"', did_you_mean(name, known)
                    )
                elif needs_promotion and not is_promotable(known[name]):
                    hint = "give it `clone: {promotable: true}`"
                    yield Problem((*path, roles[key]), f"{name} is never promoted", hint)
            if fields.get("node") in topology.nodes.keys() - {*pacemaker.nodes}:
                yield Problem((*path, "node"), f"{row.node} is not a member", "add it to `pacemaker.nodes`")


def check_units_are_free(cluster: Cluster) -> Iterator[Problem]:
    """Report units that Pacemaker would start on a node where a role runs them, or needs them to be stopped."""
    topology, pacemaker = cluster.topology, cluster.topology.pacemaker
    nodes_by_clash: dict[tuple[str, str, str], list[str]] = {}
    for node in pacemaker.nodes if pacemaker else ():
        units = units_on(configuration(topology), node)
        for role in (role for service in cluster.services for role in service.on_node(cluster, node) if units):
            rivals = {*role.conflicts} - {*role.controls}
            for verb, names in (("runs", role.units), ("disables", role.disables), ("conflicts with", rivals)):
                for unit in (unit for unit in units if unit in names):
                    nodes_by_clash.setdefault((unit, role.name, verb), []).append(node)
    for (unit, name, verb), nodes in nodes_by_clash.items():
        message = f"Pacemaker would start {unit} on {', '.join(nodes)}, where the role `{name}` {verb} it"
        yield Problem(SECTION, message, "use other nodes, or a unit with another name")


def in_section(check: Callable[[Topology, Pacemaker], Iterable[Problem]]) -> Rule:
    """Return a rule that applies if the topology has the section."""
    return wraps(check)(lambda topology: check(topology, topology.pacemaker) if topology.pacemaker else ())


CHECKS = (
    check_quorum,
    check_links,
    check_properties,
    check_groups,
    check_addresses,
    check_names,
    check_constraints,
)
RULES = tuple(map(in_section, CHECKS))
