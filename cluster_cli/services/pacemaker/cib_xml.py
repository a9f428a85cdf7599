"""Write the configuration in the XML of the CIB (see "Pacemaker Explained")."""

from collections import Counter
from collections.abc import Mapping
from xml.etree.ElementTree import Element, SubElement, tostring

from cluster_cli.services.pacemaker.parts import (
    Colocation,
    Group,
    Location,
    Options,
    Order,
    Part,
    Primitive,
    clone_id,
)
from cluster_node.pacemaker.merge import OWNED, PREFIX

SECRET = "lrm://"  # noqa: S105  # tells Pacemaker to read a parameter from its file


def render(part: Part, resource_defaults: Options, operation_defaults: Options) -> str:
    """Return the element `configuration`."""
    root = Element("configuration")
    for name, tag, key, options in (
        ("crm_config", "cluster_property_set", "cib-bootstrap-options", part.properties),
        ("rsc_defaults", "meta_attributes", "rsc_defaults-options", resource_defaults),
        ("op_defaults", "meta_attributes", "op_defaults-options", operation_defaults),
    ):
        add_options(SubElement(root, name), tag, key, options, f"{PREFIX}{name}")
    resources = SubElement(root, "resources")
    for item in part.resources:
        add_resource(resources, item)
    constraints, used = SubElement(root, "constraints"), Counter[str]()
    clones = {item.id: clone_id(item.id) for item in part.resources if item.clone is not None}
    for row in part.constraints:
        tag, attributes = constraint(row, clones)
        key = ".".join([f"{PREFIX}{tag.removeprefix('rsc_')}", *map(str, list(attributes.values())[:2])])
        used[key] += 1
        given = {name: value for name, value in attributes.items() if value}
        SubElement(constraints, tag, given, id=key if used[key] == 1 else f"{key}.{used[key]}")
    levels = SubElement(root, "fencing-topology")
    for level in part.levels:
        given = {"target": level.node, "index": str(level.index), "devices": ",".join(level.devices)}
        SubElement(levels, "fencing-level", given, id=f"{PREFIX}level.{level.node}.{level.index}")
    return tostring(root, encoding="unicode")


def add_options(parent: Element, tag: str, key: str, options: Options, prefix: str = "") -> None:
    """Add a set of options, unless it would be empty. The IDs of the options begin with `prefix` or `key`."""
    if options:
        group = SubElement(parent, tag, id=key)
        for name, value in options.items():
            SubElement(group, "nvpair", id=f"{prefix or key}.{name}", name=name, value=str(value))


def add_resource(parent: Element, item: Primitive | Group) -> None:
    """Add a resource, inside its clone if it has one."""
    if item.clone is not None:
        parent = SubElement(parent, "clone", id=clone_id(item.id), description=OWNED)
        add_options(parent, "meta_attributes", f"{clone_id(item.id)}.meta", item.clone)
    element = SubElement(
        parent, "group" if isinstance(item, Group) else "primitive", id=item.id, description=OWNED
    )
    add_options(element, "meta_attributes", f"{item.id}.meta", item.meta)
    if isinstance(item, Group):
        for member in item.members:
            add_resource(element, member)
        return
    kind, *provider, name = item.agent.split(":")
    element.attrib.update({"class": kind, "type": name}, **dict(zip(["provider"], provider, strict=False)))
    params = {**item.params, **dict.fromkeys(item.secrets, SECRET)}
    add_options(element, "instance_attributes", f"{item.id}.params", params)
    operations = SubElement(element, "operations") if item.operations else element
    for row in item.operations:
        given = {"interval": "0s"} | {key: str(value) for key, value in row.items()}
        SubElement(operations, "op", given, id=f"{item.id}.{given['name']}.{given['interval']}")


def constraint(row: Location | Colocation | Order, clones: Mapping[str, str]) -> tuple[str, dict[str, str | None]]:
    """Return the tag and the attributes of a constraint. The first two attributes identify it."""

    def name(resource: str) -> str:
        return clones.get(resource, resource)

    if isinstance(row, Location):
        place = {"rsc": name(row.resource), "node": row.node}
        return "rsc_location", {**place, "score": row.score, "role": row.role, "resource-discovery": row.discovery}
    if isinstance(row, Colocation):
        pair = {"rsc": name(row.resource), "with-rsc": name(row.with_resource)}
        return "rsc_colocation", {**pair, "score": row.score, "rsc-role": row.role, "with-rsc-role": row.with_role}
    pair = {"first": name(row.first), "then": name(row.then)}
    return "rsc_order", {
        **pair,
        "first-action": row.first_action,
        "then-action": row.then_action,
        "kind": row.kind,
    }
