"""Give the cluster the options, rules, pools and keys of the topology. One node does this for all."""

import json
from collections.abc import Collection

from cluster_node.base.files import read_json
from cluster_node.ceph.namespaces import isolated_shares, namespace
from cluster_node.ceph.tools import FILE_SYSTEM, IMAGE_POOL, SECRETS, Changes, Row, ask, call, daemon_name

OWN_OPTIONS = "cluster/options"  # the key under which the monitors keep the options that this program has set
BUCKET_TYPES = {"node": "host", "site": "zone"}
FILE_POOLS = (f"{FILE_SYSTEM}.metadata", f"{FILE_SYSTEM}.data")
DAEMON_POOLS = (".mgr", ".rgw.root", "default.rgw.")  # the beginnings of the pools that daemons create


def settle(settings: Row, changes: Changes) -> None:
    """Make all changes that need only the monitors."""
    cluster, osd_map = settings["cluster"], ask("osd", "dump")
    rule = placement_rule(cluster, changes)
    set_options(cluster, rule, changes)
    place_nodes(cluster, osd_map, changes)
    set_pools(cluster, osd_map, rule, changes)
    set_keys(cluster, changes)
    for name in (row["name"] for row in ask("mon", "dump")["mons"] if row["name"] not in cluster["monitors"]):
        changes.make(f"remove the monitor {name}", "ceph", "mon", "ok-to-rm", name)
        changes.make("", "ceph", "mon", "remove", name)


def placement_rule(cluster: Row, changes: Changes) -> Row:
    """Return the CRUSH rule that puts each copy into another failure domain."""
    name, kind = f"one-per-{cluster['failure_domain']}", BUCKET_TYPES[cluster["failure_domain"]]
    if name not in ask("osd", "crush", "rule", "ls"):
        changes.make(
            f"create the rule {name}", "ceph", "osd", "crush", "rule", "create-replicated", name, "default", kind
        )
        if changes.dry:
            return {"rule_name": name, "rule_id": -1}
    rule: Row = ask("osd", "crush", "rule", "dump", name)
    return rule


def set_options(cluster: Row, rule: Row, changes: Changes) -> None:
    """Set the options in the monitors' database, from which running daemons take them."""
    wanted = {f"{who} {key}": value for who, rows in cluster["options"].items() for key, value in rows.items()}
    wanted["global osd_pool_default_crush_rule"] = str(rule["rule_id"])
    record = json.loads(ask("config-key", "dump", OWN_OPTIONS).get(OWN_OPTIONS, "{}"))

    def stored() -> dict[str, str]:
        return {
            f"{row['section']} {row['name']}": row["value"] for row in ask("config", "dump") if not row["mask"]
        }

    # Ceph stores "8" as "8.000000". So the record has each value as it was given, and as it was stored.
    before = stored()
    differing = {key: value for key, value in wanted.items() if record.get(key) != [value, before.get(key)]}
    given, former = {key: row[0] for key, row in record.items()}, record.keys() - wanted.keys()
    try:
        for key, value in differing.items():
            changes.make(f"set {key} = {value}", "ceph", "config", "set", *key.split(), "--value", value)
            given[key] = value
        for key in former:
            changes.make(f"unset {key}", "ceph", "config", "rm", *key.split())
            del given[key]
    finally:  # Ceph may refuse an option of the user
        if (differing or former) and not changes.dry:
            after = stored()
            text = json.dumps({key: [value, after.get(key)] for key, value in given.items()})
            call("ceph", "config-key", "set", OWN_OPTIONS, "-i", "-", stdin=text)


def place_nodes(cluster: Row, osd_map: Row, changes: Changes) -> None:
    """Move each node to its site, and keep the data of drained nodes in place while they are down."""
    rows = ask("osd", "tree")["nodes"]
    parents = {child: row["name"] for row in rows for child in row.get("children", ())}
    for row in (row for row in rows if row["type"] == "host" and row["name"] in cluster["sites"]):
        node, site = row["name"], cluster["sites"][row["name"]]
        if parents.get(row["id"]) != (f"site-{site}" if site else "default"):
            place = ("root=default", *([f"zone=site-{site}"] if site else []))
            changes.make(f"move {node} to {place[-1]}", "ceph", "osd", "crush", "move", node, *place)
        is_drained = node in cluster["drained"]
        if is_drained != ("noout" in osd_map["crush_node_flags"].get(node, ())):
            verb = "set" if is_drained else "unset"
            changes.make(f"{verb} noout for {node}", "ceph", "osd", f"{verb}-group", "noout", node)


def is_managed_pool(name: str) -> bool:
    """Return whether the topology decides a pool's copies. The user may have made other pools."""
    return name in (IMAGE_POOL, *FILE_POOLS) or name.startswith(DAEMON_POOLS)


def set_pools(cluster: Row, osd_map: Row, rule: Row, changes: Changes) -> None:
    """Create the pools and the file system. None is ever deleted."""
    pools = {row["pool_name"]: row for row in osd_map["pools"]}
    for name in (*([IMAGE_POOL] if cluster["images"] else []), *(FILE_POOLS if cluster["shares"] else ())):
        if name not in pools:
            changes.make(f"create the pool {name}", "ceph", "osd", "pool", "create", name)
    if cluster["images"] and "rbd" not in pools.get(IMAGE_POOL, {}).get("application_metadata", ()):
        changes.make("", "ceph", "osd", "pool", "application", "enable", IMAGE_POOL, "rbd")
    if cluster["shares"] and FILE_SYSTEM not in (row["name"] for row in ask("fs", "ls")):
        changes.make("create the file system", "ceph", "fs", "new", FILE_SYSTEM, *FILE_POOLS)
    wanted = {
        "size": (cluster["replicas"], cluster["replicas"]),
        "crush_rule": (rule["rule_id"], rule["rule_name"]),
    }
    for name in filter(is_managed_pool, pools):
        for key, (value, text) in wanted.items():
            if pools[name][key] != value:
                changes.make(f"set {key} of {name} to {text}", "ceph", "osd", "pool", "set", name, key, str(text))


def capabilities(client: Row, isolated: Collection[str]) -> dict[str, str]:
    """Return what a node may do that mounts these `shares`, and perhaps maps `images`. Backups take snapshots.

    A path limits only the metadata. The contents of a share that is not `isolated` are partly in no namespace.
    """
    spaces = [*map(namespace, client["shares"]), *(["''"] if {*client["shares"]} - {*isolated} else [])]
    paths = ", ".join(f"allow rws fsname={FILE_SYSTEM} path=/volumes/{name}" for name in client["shares"])
    files = {
        "mon": f"allow r fsname={FILE_SYSTEM}",
        "osd": ", ".join(f"allow rw namespace={it} tag cephfs data={FILE_SYSTEM}" for it in spaces),
        "mds": paths,
    }
    images = {"mon": "profile rbd", "osd": f"profile rbd pool={IMAGE_POOL}"}
    parts = [*([files] if paths else []), *([images] if client["images"] else [])]
    return {key: ", ".join(part[key] for part in parts if key in part) for key in parts[0]}


def set_keys(cluster: Row, changes: Changes) -> None:
    """Give each client its key, and delete the keys of nodes that have left."""
    known = {row["entity"]: row for row in ask("auth", "ls")["auth_dump"]}
    keys, isolated = read_json(SECRETS)["clients"], isolated_shares()
    for node, client in cluster["clients"].items():
        name, key, caps = daemon_name("client", node), keys.get(node), capabilities(client, isolated)
        if known.get(name) != {"entity": name, "key": key, "caps": caps}:
            text = f"[{name}]\nkey = {key}\n" + "".join(f'caps {kind} = "{it}"\n' for kind, it in caps.items())
            changes.make(f"authorise {name}", "ceph", "auth", "import", "-i", "-", stdin=text)
    nodes = {
        **{daemon: cluster["daemons"][daemon] for daemon in ("mgr", "mds", "rgw")},
        "client": cluster["clients"],
    }
    wanted = {daemon_name(daemon, node) for daemon in nodes for node in nodes[daemon]}
    for name in known.keys() - wanted:
        if name.startswith(("mgr.", "mds.", "client.rgw.", "client.node-")):
            changes.make(f"delete the key of {name}", "ceph", "auth", "rm", name)
