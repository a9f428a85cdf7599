"""Merge the wanted configuration into a copy of the live CIB, and keep what somebody added by hand.

The CIB itself tells what `cluster` owns: resources have the description OWNED, and all else has an ID with PREFIX.
"""

from collections.abc import Collection, Iterator
from copy import deepcopy
from xml.etree import ElementTree as ET

from cluster_node.base.errors import RefusedError

OWNED, PREFIX = "Defined in the topology", "cluster."
RESOURCE_TAGS = ("primitive", "group", "clone", "bundle")
REFERENCES = ("rsc", "with-rsc", "first", "then")
OPTION_SECTIONS = ("crm_config", "rsc_defaults", "op_defaults")
KEPT_ATTRIBUTES = ("is-managed", "maintenance")  # an operator who sets these is working on the resource
AUTOMATIC = "drbd-fence-by-handler"  # begins the IDs of the constraints with which DRBD protects its data


def resources(parent: ET.Element) -> dict[str, ET.Element]:
    """Return all resources below an element, at any depth, by ID."""
    return {item.attrib["id"]: item for item in parent.iter() if item.tag in RESOURCE_TAGS}


def is_owned(item: ET.Element) -> bool:
    """Return whether `cluster` has written an element."""
    return item.get("description") == OWNED or item.get("id", "").startswith(PREFIX)


def section(cib: ET.Element, name: str) -> ET.Element:
    """Return a section of the configuration, and create it if it is missing."""
    return child(child(cib, "configuration"), name)


def child(parent: ET.Element, tag: str, **attributes: str) -> ET.Element:
    """Return the first child with a tag. If there is none, create it with these attributes."""
    found = parent.find(tag)
    return ET.SubElement(parent, tag, attributes) if found is None else found


def merged(live: ET.Element, wanted: ET.Element) -> ET.Element:
    """Return the CIB with the element `configuration` that the topology describes. Raises RefusedError."""
    cib, old, new = deepcopy(live), resources(live), resources(wanted)
    if taken := [name for name in new if name in old and not is_owned(old[name])]:
        raise RefusedError(
            f"the resource {taken[0]} was added by hand, and the topology has one of the same name. Rename it in "
            f"the topology, or delete it with: crm_resource --delete -t {old[taken[0]].tag} -r {taken[0]}"
        )
    wanted = deepcopy(wanted)
    keep_additions(old, wanted)
    for name in ("resources", "constraints", "fencing-topology"):
        replace_owned(section(cib, name), child(wanted, name))
    for name in OPTION_SECTIONS:
        merge_options(section(cib, name), child(wanted, name))
    configuration = child(cib, "configuration")
    for item in [item for item in configuration if item.tag in ("fencing-topology", *OPTION_SECTIONS[1:])]:
        if not len(item):
            configuration.remove(item)
    drop_or_refuse_dangling(cib)
    return cib


def keep_additions(old: dict[str, ET.Element], wanted: ET.Element) -> None:
    """Add to `wanted` what an operator has put inside of owned resources."""
    new = resources(wanted)
    for name, item in old.items():
        for inner in item if is_owned(item) else ():
            if inner.tag in RESOURCE_TAGS and not is_owned(inner):
                new.get(name, child(wanted, "resources")).append(deepcopy(inner))
        for pair in item.iterfind("meta_attributes/nvpair") if name in new else ():
            key = pair.attrib["name"]
            is_by_hand = key in KEPT_ATTRIBUTES and pair.get("id") != f"{name}.meta.{key}"
            if is_by_hand and new[name].find(f"meta_attributes/nvpair[@name='{key}']") is None:
                child(new[name], "meta_attributes", id=f"{name}.meta").append(deepcopy(pair))


def replace_owned(parent: ET.Element, wanted: ET.Element) -> None:
    """Replace the owned children of an element. Those that stay keep their place."""
    new = {item.attrib["id"]: item for item in wanted}
    kept = [item for item in parent if item.get("id") in new or not is_owned(item)]
    parent[:] = [*(new.pop(item.attrib["id"], item) for item in kept), *new.values()]


def merge_options(parent: ET.Element, wanted: ET.Element) -> None:
    """Set the wanted options in the set that the tools use, and remove those that are no longer wanted."""
    for new in wanted:
        target = parent.find(f"*[@id='{new.attrib['id']}']")
        target = ET.SubElement(parent, new.tag, new.attrib) if target is None else target
        names = {pair.get("name") for pair in new}
        for other in parent:
            if other.find("rule") is None:
                other[:] = [
                    pair for pair in other if pair.get("name") not in names or (other is target and is_owned(pair))
                ]
        replace_owned(target, new)


def drop_or_refuse_dangling(cib: ET.Element) -> None:
    """Raise RefusedError if a constraint that was added by hand names a resource that would be removed."""
    names, constraints = (
        resources(cib).keys() | {row.get("id") for row in cib.iter("tag")},
        section(cib, "constraints"),
    )
    for item in list(constraints):
        used = [item.get(key) for key in REFERENCES] + [row.get("id") for row in item.iter("resource_ref")]
        if not (missing := [name for name in used if name and name not in names]):
            continue
        if not item.attrib["id"].startswith(AUTOMATIC):
            raise RefusedError(
                f"the constraint {item.get('id')} was added by hand, and needs the resource {missing[0]}. Keep "
                f"the resource, or: cibadmin --delete --xml-text '<{item.tag} id=\"{item.get('id')}\"/>'"
            )
        constraints.remove(item)


def with_standby(cib: ET.Element, names: Collection[str]) -> ET.Element:
    """Return the CIB with these nodes on standby. A node that an operator put on standby stays there."""
    cib = deepcopy(cib)
    for node in section(cib, "nodes"):
        key, is_wanted = f"{PREFIX}standby.{node.get('id')}", node.get("uname") in names
        for options in node.iterfind("instance_attributes"):
            for pair in options.findall("nvpair[@name='standby']"):
                if is_wanted:
                    pair.attrib.update(id=key, value="on")
                elif is_owned(pair):
                    options.remove(pair)
        if is_wanted and node.find("instance_attributes/nvpair[@name='standby']") is None:
            options = child(node, "instance_attributes", id=f"nodes-{node.get('id')}")
            ET.SubElement(options, "nvpair", id=key, name="standby", value="on")
    return cib


def drained_nodes(cib: ET.Element) -> set[str]:
    """Return the nodes that `cluster` has put on standby."""
    return {node.attrib["uname"] for node in section(cib, "nodes") if any(map(is_owned, node.iter("nvpair")))}


def with_stopped(cib: ET.Element, names: Collection[str]) -> ET.Element:
    """Return the CIB with these resources disabled."""
    cib = deepcopy(cib)
    for name in names:
        options = child(resources(cib)[name], "meta_attributes", id=f"{name}.meta")
        options[:] = [pair for pair in options if pair.get("name") != "target-role"]
        ET.SubElement(options, "nvpair", id=f"{name}.meta.target-role", name="target-role", value="Stopped")
    return cib


def additions(cib: ET.Element) -> Iterator[str]:
    """Yield a description of each resource and constraint that somebody added by hand."""
    yield from (f"resource {name}" for name, item in resources(cib).items() if not is_owned(item))
    for item in section(cib, "constraints"):
        if not is_owned(item) and not item.attrib["id"].startswith(AUTOMATIC):
            yield f"constraint {item.get('id')}"


def owned_part(configuration: ET.Element) -> ET.Element:
    """Return what `cluster` has written into a configuration, in the form that `merged` takes."""
    part = deepcopy(configuration)
    for parent in list(part.iter()):
        if parent.tag in ("resources", "constraints", "fencing-topology"):
            parent[:] = filter(is_owned, parent)
        elif parent.tag in OPTION_SECTIONS:
            for options in parent:
                options[:] = filter(is_owned, options)
        elif parent.tag == "group":
            parent[:] = [item for item in parent if item.tag != "primitive" or is_owned(item)]
    return part
