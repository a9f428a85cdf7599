"""Write the page of ports from what the services declare for the firewall. `make docs` runs this module."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from itertools import groupby
from pathlib import Path

from cluster_cli.contract.declarations import Listener
from cluster_cli.contract.service import metrics_listeners
from cluster_cli.render.load import parse
from cluster_cli.services import SERVICES
from cluster_cli.topology.data_sources import DATA_FIELD
from cluster_cli.topology.databases import DatabasePorts
from cluster_cli.topology.model import Topology
from cluster_cli.topology.sources import operator_sources
from cluster_cli.topology.templates import render_template, template_names
from tests.paths import ROOT
from tests.unit.docs.pages import DOCS

PAGE = DOCS / "reference/ports.md"
HEAD = """# Ports

`make docs` writes this page from the ports that the services declare in the project's templates and examples.

The [cluster's firewall](../how-to/firewall.md) opens these ports by itself. You need the list for a firewall
between the nodes, and to keep your own software off these ports. `cluster validate` reports two services on one
port. For the exact rules of a node, run `cluster exec -n NODE 'nft list table inet cluster'`.

| Open to | Means |
|---|---|
| nodes | only the nodes that need the port |
| operators | the networks in `firewall.operators`, and the nodes that need the port |
| data | also the networks in [`firewall.data`](../how-to/firewall.md#ports-of-data) |
| clients | the networks in `firewall.clients`; by default, any address |
| closed | no other machine, unless a backend or `firewall.open` names the port |

Where that depends on the topology, the table shows the widest case. NAME is the name of a database, a load
balancer or the like. The table leaves out the ports of your own frontends, web sites, groups and applications, and
these:

- Load balancers with a virtual IP exchange VRRP, which is IP protocol 112.
- [LVS](../how-to/lvs.md) with tunnels sends IP in IP, which is IP protocol 4, to its real servers.
- [Runners](../how-to/runners.md) listen on TCP port 27199.

| Service | Port | Use | Open to |
|---|---|---|---|
"""
REACH = ("closed", "nodes", "operators", "data", "clients")  # from the narrowest to the widest


@dataclass(frozen=True, order=True)
class Row:
    service: str
    protocol: str
    first: int
    last: int
    use: str
    reach: int  # an index of REACH

    def __str__(self) -> str:
        ports = f"{self.first}" if self.first == self.last else f"{self.first}-{self.last}"
        return f"| `{self.service}` | {ports}/{self.protocol} | {self.use} | {REACH[self.reach]} |\n"


def topologies() -> Iterator[Topology]:
    yield from (parse(render_template(name, "shop")) for name in template_names())
    for path in (*sorted(ROOT.glob("tests/conformance/examples/*.yml")), Path(__file__).with_suffix(".yml")):
        yield parse(path.read_text(), path)


def reach_of(listener: Listener, topology: Topology) -> int:
    if any(source.prefixlen == 0 for source in listener.sources):
        return REACH.index("clients")
    if listener.widened_by == DATA_FIELD:
        return REACH.index("data")
    if set(listener.sources) & set(operator_sources(topology)):
        return REACH.index("operators")
    return REACH.index("nodes" if listener.sources else "closed")


def use_of(listener: Listener, topology: Topology) -> str:
    """Return a listener's description without the names that the topology has chosen."""
    names = [*topology.databases, *topology.caches, *topology.coordination, *topology.load_balancers]
    names += topology.pacemaker.drbd if topology.pacemaker else ()
    text = listener.description.removesuffix(f" of {listener.node}").removesuffix(f" on {listener.node}")
    for name in names:
        text = re.sub(rf"(?<!'s) {name}(?=$|-read |-write |-cache )", " NAME", text)
    return text


def is_chosen_by_the_user(listener: Listener) -> bool:
    path = listener.path
    if path[0] == "databases" and "ports" in path:
        default: int = DatabasePorts.model_fields[str(path[-1])].default
        return listener.port != default
    return path[0] == "web" or "frontends" in path or "groups" in path


def declared_rows(topology: Topology) -> Iterator[Row]:
    for service in SERVICES:
        for listener in (*service.listeners(topology), *metrics_listeners(topology, (service,))):
            if not is_chosen_by_the_user(listener):
                use, reach = use_of(listener, topology), reach_of(listener, topology)
                yield Row(service.name, listener.protocol, listener.port, listener.ports[-1], use, reach)


def merged(rows: Iterable[Row]) -> list[Row]:
    """Return each port once, with its widest reach. Adjacent ports with the same use become a range."""
    result: list[Row] = []
    for _, same in groupby(sorted(rows), lambda row: replace(row, reach=0)):
        *_, row = same
        if (
            result
            and replace(result[-1], first=row.first, last=row.last) == row
            and result[-1].last + 1 == row.first
        ):
            row = replace(row, first=result.pop().first)
        result.append(row)
    return sorted(result, key=lambda row: (row.service, row.first))


def page() -> str:
    return HEAD + "".join(map(str, merged(row for topology in topologies() for row in declared_rows(topology))))


if __name__ == "__main__":
    PAGE.write_text(page())
