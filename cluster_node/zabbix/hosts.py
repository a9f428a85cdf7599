"""Give Zabbix a host for each node, and disable those of former nodes.

Nothing that has a history is deleted, and nothing that the user added is changed. To tell the two apart, each host
has a macro that records the groups and templates that came from here, and the macros from here have a description.
"""

import hashlib
import json
from collections.abc import Callable, Collection, Iterator, Mapping
from functools import partial
from typing import Any

from cluster_node.base.errors import RefusedError
from cluster_node.zabbix.api import OWNER_TAG, Row, owned_by

RECORD, MARK = "{$CLUSTER.RECORD}", "Set by cluster. Changes made here are lost."
ENABLED, DISABLED, AGENT, PSK = "0", "1", "1", "2"
UNIT_DISCOVERY = "systemd.unit.discovery[service]"
DETAILS = {
    "output": ["hostid", "host", "status", "proxyid", "tls_connect", "tls_accept"],
    "selectHostGroups": ["name"],
    "selectParentTemplates": ["host"],
    "selectMacros": ["hostmacroid", "macro", "value", "description"],
    "selectInterfaces": ["interfaceid", "type", "main", "useip", "ip", "port"],
}
Change = tuple[str, Callable[[], object]]  # what it does, and how


def record_of(host: Row) -> Row:
    """Return what earlier runs have recorded on a host."""
    text = next((row.get("value", "") for row in host["macros"] if row["macro"] == RECORD), "")
    try:
        return dict(json.loads(text))
    except (TypeError, ValueError):
        return {}


class Registry:
    """The hosts of one cluster. A change must be applied before the next is asked for, or else none may be.

    Args:
        request: The keys `cluster`, `hosts` and `proxy`, as the role `zabbix_hosts` describes them.
        keys: The agents' pre-shared keys, by the name of their secret.
    """

    def __init__(self, api: Any, request: Row, keys: Mapping[str, str]) -> None:
        self.api, self.cluster, self.keys = api, request["cluster"], keys
        self.wanted: dict[str, Row] = {row["host"]: row for row in request["hosts"]}
        self.hosts = {row["host"]: row for row in api.host.get(tags=owned_by(self.cluster), **DETAILS)}
        self.groups = {row["name"]: row["groupid"] for row in api.hostgroup.get(output=["groupid", "name"])}
        self.templates = {
            row["host"]: row["templateid"] for row in api.template.get(output=["templateid", "host"])
        }
        self.proxy = self.find_proxy(request["proxy"]) if request["proxy"] else "0"

    def find_proxy(self, name: str) -> str:
        """Return the ID of a proxy."""
        if not (found := self.api.proxy.get(output=["proxyid"], filter={"name": name})):
            raise RefusedError(
                f'Zabbix has no proxy "{name}". Next: create it, or correct `zabbix.existing.proxy`'
            )
        return str(found[0]["proxyid"])

    def refuse_conflicts(self) -> None:
        """Raise RefusedError if a template is missing, or a name belongs to a host of the user."""
        if missing := sorted(
            {name for row in self.wanted.values() for name in row["templates"]} - {*self.templates}
        ):
            raise RefusedError(
                f"Zabbix has no template {', '.join(missing)}. Next: import it, or let the token's user read it"
            )
        new = [name for name in self.wanted if name not in self.hosts]
        if taken := new and [row["host"] for row in self.api.host.get(output=["host"], filter={"host": new})]:
            raise RefusedError(
                f"Zabbix already has the host {', '.join(taken)}, but not for this cluster. Next: rename it, or "
                f"hand it over with the tag {OWNER_TAG} and the value {self.cluster}"
            )

    def changes(self) -> Iterator[Change]:
        """Yield all that has to change."""
        for name in sorted({name for row in self.wanted.values() for name in row["groups"]} - {*self.groups}):
            yield f"create the group {name}", partial(self.create_group, name)
        for name, wanted in self.wanted.items():
            if name not in self.hosts:
                yield f"create the host {name}", partial(self.create, wanted)
            else:
                yield from ((f"{name}: {text}", apply) for text, apply in self.updates(self.hosts[name], wanted))
        for name, host in self.hosts.items():
            if name not in self.wanted and host["status"] == ENABLED and not record_of(host).get("removed"):
                yield f"disable the host {name}, which keeps its history", partial(self.disable, host)

    def create_group(self, name: str) -> None:
        """Create a host group."""
        self.groups[name] = self.api.hostgroup.create(name=name)["groupids"][0]

    def connection(self, wanted: Row) -> Row:
        """Return the fields of a host that say who asks its agent, and with which key."""
        if "secret" not in wanted:
            return {}
        key = {"tls_psk_identity": wanted["host"], "tls_psk": self.keys.get(wanted["secret"], "")}
        return {"tls_connect": PSK, "tls_accept": PSK, **key}

    def watcher(self) -> Row:
        """Return the fields of a host that choose between the server and the proxy."""
        return {"monitored_by": int(self.proxy != "0"), "proxyid": self.proxy}

    def record(self, wanted: Row, former: Collection[str] = ()) -> Row:
        """Return the record of a host that is as wanted. The API shows no key, so the record has a digest."""
        key = hashlib.sha256(self.connection(wanted).get("tls_psk", "").encode()).hexdigest()[:12]
        row = {"groups": wanted["groups"], "templates": wanted["templates"], "former": sorted(former)}
        return {**row, "key": key, "proxy": self.proxy}

    def create(self, wanted: Row) -> None:
        """Create a host."""
        tags = {OWNER_TAG: self.cluster, **({"node": wanted["node"]} if "node" in wanted else {})}
        created = self.api.host.create(
            host=wanted["host"],
            groups=[{"groupid": self.groups[name]} for name in wanted["groups"]],
            templates=[{"templateid": self.templates[name]} for name in wanted["templates"]],
            interfaces=[interface(wanted)] if "address" in wanted else [],
            tags=[{"tag": tag, "value": value} for tag, value in tags.items()],
            macros=[
                {"macro": name, "value": value, "description": MARK}
                for name, value in macros(wanted, self.record(wanted)).items()
            ],
            **self.connection(wanted),
            **self.watcher(),
        )
        # The template looks for services every 30 minutes. That long, one that was moved away would be a problem.
        for rule in self.api.discoveryrule.get(hostids=created["hostids"], filter={"key_": UNIT_DISCOVERY}):
            self.api.discoveryrule.update(itemid=rule["itemid"], delay="5m")

    def disable(self, host: Row) -> None:
        """Disable the host of a former node. The record tells it from a host that the user has disabled."""
        self.api.host.update(hostid=host["hostid"], status=DISABLED)
        own = {row["macro"]: row.get("value", "") for row in host["macros"] if row["description"] == MARK}
        for _, apply in self.macro_updates(
            host, {**own, RECORD: json.dumps({**record_of(host), "removed": True})}
        ):
            apply()

    def updates(self, host: Row, wanted: Row) -> Iterator[Change]:
        """Yield the changes of a host. Its record changes last, so that the next run continues after a failure."""
        before, update = record_of(host), partial(self.api.host.update, hostid=host["hostid"])
        linked = {row["host"] for row in host["parentTemplates"]}
        former = {*before.get("templates", ()), *before.get("former", ())} & linked - {*wanted["templates"]}
        after = self.record(wanted, former)
        if before.get("removed"):
            yield "enable it", partial(update, status=ENABLED)
        if "address" in wanted:
            yield from self.interface_updates(host, interface(wanted))
            if before.get("key") != after["key"] or {host["tls_connect"], host["tls_accept"]} != {PSK}:
                yield "set the agent's key", partial(update, **self.connection(wanted))
        if host["proxyid"] != self.proxy and {self.proxy, before.get("proxy", "0")} != {"0"}:
            yield "change its proxy", partial(update, **self.watcher())
        yield from self.link_updates(host, wanted, before)
        for name in sorted(former - {*before.get("former", ())}):
            yield f"disable the items of {name}", partial(self.switch_items, host, name, DISABLED)
        for name in sorted({*before.get("former", ())} & linked - former):
            yield f"enable the items of {name}", partial(self.switch_items, host, name, ENABLED)
        yield from self.macro_updates(host, macros(wanted, after))

    def interface_updates(self, host: Row, wanted: Row) -> Iterator[Change]:
        """Yield the change of the agent's address."""
        found = next((row for row in host["interfaces"] if (row["type"], row["main"]) == (AGENT, "1")), None)
        text, call = f"set the address {wanted['ip']}", self.api.hostinterface
        if not found:
            yield text, partial(call.create, hostid=host["hostid"], **wanted)
        elif any(found[name] != wanted[name] for name in ("useip", "ip", "port")):
            yield text, partial(call.update, interfaceid=found["interfaceid"], **wanted)

    def link_updates(self, host: Row, wanted: Row, before: Row) -> Iterator[Change]:
        """Yield the changes of a host's groups, and its missing templates."""
        add = partial(self.api.host.massadd, hosts=[{"hostid": host["hostid"]}])
        groups, linked = (
            {row["name"] for row in host["hostgroups"]},
            {row["host"] for row in host["parentTemplates"]},
        )
        for name in sorted({*wanted["groups"]} - groups):
            yield f"add it to {name}", partial(add, groups=[{"groupid": self.groups.get(name)}])
        for name in sorted(groups & {*before.get("groups", ())} - {*wanted["groups"]}):
            ids = {"hostids": [host["hostid"]], "groupids": [self.groups[name]]}
            yield f"take it out of {name}", partial(self.api.host.massremove, **ids)
        for name in sorted({*wanted["templates"]} - linked):
            yield f"link {name}", partial(add, templates=[{"templateid": self.templates[name]}])

    def switch_items(self, host: Row, template: str, status: str) -> None:
        """Switch a template's items on a host. To unlink the template instead would delete their history."""
        rules: list[str] = []
        for kind in (self.api.item, self.api.discoveryrule):
            parents = [row["itemid"] for row in kind.get(output=["itemid"], templateids=self.templates[template])]
            rows = kind.get(output=["itemid", "templateid"], hostids=host["hostid"], inherited=True)
            rules = [row["itemid"] for row in rows if row["templateid"] in parents]
            if rules:
                kind.update([{"itemid": itemid, "status": status} for itemid in rules])
        rows = self.api.item.get(output=["itemid"], hostids=host["hostid"], selectDiscoveryRule=["itemid"])
        if found := [row["itemid"] for row in rows if dict(row["discoveryRule"]).get("itemid") in rules]:
            self.api.item.update([{"itemid": itemid, "status": status} for itemid in found])

    def macro_updates(self, host: Row, wanted: Mapping[str, str]) -> Iterator[Change]:
        """Yield the changes of a host's macros. One that the user has made wins over one with the same name."""
        found, call = {row["macro"]: row for row in host["macros"]}, self.api.usermacro
        for name, row in found.items():
            if row["description"] == MARK and name not in wanted:
                yield f"delete {name}", partial(call.delete, [row["hostmacroid"]])
        for name, value in wanted.items():
            if not (row := found.get(name)):
                fields = {"hostid": host["hostid"], "macro": name, "value": value, "description": MARK}
                yield f"set {name}", partial(call.create, **fields)
            elif (row["description"] == MARK or name == RECORD) and row.get("value") != value:
                yield f"set {name}", partial(call.update, hostmacroid=row["hostmacroid"], value=value)


def interface(wanted: Row) -> Row:
    """Return the agent's interface."""
    return {
        "type": AGENT,
        "main": "1",
        "useip": "1",
        "ip": wanted["address"],
        "dns": "",
        "port": str(wanted["port"]),
    }


def macros(wanted: Row, record: Row) -> dict[str, str]:
    """Return the macros of a host, with its record as the last."""
    return {**{f"{{${name}}}": value for name, value in wanted["macros"].items()}, RECORD: json.dumps(record)}


def register(api: Any, request: Row, keys: Mapping[str, str], *, dry: bool) -> list[str]:
    """Make the cluster's hosts as requested, and return the changes. With `dry`, only return them."""
    registry = Registry(api, request, keys)
    registry.refuse_conflicts()
    return apply_changes(registry.changes(), dry=dry)


def apply_changes(changes: Iterator[Change], *, dry: bool) -> list[str]:
    """Apply changes unless `dry` is set, and return their descriptions."""
    done = []
    for text, apply in changes:
        if not dry:
            apply()
        done.append(text)
    return done
