"""Sends the queries of all dashboards to a running Prometheus. Most of them must return data."""

import base64
import json
import re
import zlib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from cluster_cli.services.monitoring.dashboards import DASHBOARDS, dashboards
from cluster_cli.services.monitoring.dashboards.grafana_json import alerts
from cluster_cli.services.monitoring.dashboards.panel import Dashboard
from cluster_cli.services.monitoring.dashboards.parts import parts
from cluster_cli.topology.model import Topology

from ..conftest import Stack

WINDOW, SHOWN = "30s", "5m"  # a lab has new values every second or two, and a short history
# Runs on the node, which has a certificate for Prometheus. Prints the number of rows or the error of each query.
ASK = """
import base64, json, ssl, sys, urllib.error, urllib.parse, urllib.request, zlib
folder = "/etc/cluster/certificates"
context = ssl.create_default_context(cafile=folder + "/ca.pem")
context.load_cert_chain(folder + "/monitoring/cert.pem", folder + "/monitoring/key.pem")
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=context))
def asked(path, **words):
    try:
        answer = opener.open(sys.argv[1] + "/api/v1/" + path, urllib.parse.urlencode(words).encode(), 10)
    except urllib.error.HTTPError as error:
        return json.load(error)["error"]
    found = json.load(answer)["data"]
    return len(found["result"] if isinstance(found, dict) else found)
known = json.loads(zlib.decompress(base64.b64decode(sys.argv[2])))
rows = [asked("query", query=expr) for expr in known["queries"]]
for metric, label in known["labels"]:
    rows.append(asked("series", **{"match[]": '{__name__="%s",%s!=""}' % (metric, label)}))
print(json.dumps(rows))
"""


@dataclass(frozen=True)
class Asked:
    """A query of a panel or variable, with its result.

    Attributes:
        where: The dashboard and its panel or variable.
        what: The PromQL expression or the metric.
        came: The number of rows that Prometheus returned, or its error.
        may_be_empty: Whether an empty result is acceptable.
    """

    where: str
    what: str
    came: int | str
    may_be_empty: bool

    @property
    def well(self) -> bool:
        """Return whether the result is as expected."""
        return isinstance(self.came, int) and (self.came > 0 or self.may_be_empty)


def filled(expr: str) -> str:
    """Return a query as Grafana sends it with the default selection of all variables."""
    known = expr.replace("$__rate_interval", WINDOW).replace("$__range", SHOWN)
    return re.sub(r"\$[a-z_]+", ".*", known)


def ask_all(stack: Stack, node: str) -> list[Asked]:
    """Return the results of all queries of all dashboards, even of dashboards that this cluster does not need."""
    topology = stack.workspace.topology
    panels = list(questions(topology))
    labels = [(each, variable) for each in DASHBOARDS for variable in each.variables]
    came = counted(
        stack,
        node,
        [filled(expr) for _, expr, _ in panels],
        [(variable.metric, variable.label) for _, variable in labels],
    )
    found = [Asked(where, expr, rows, empty) for (where, expr, empty), rows in zip(panels, came, strict=False)]
    there = dashboards(topology)
    return found + [
        Asked(f"{each.name}: ${variable.name}", variable.metric, rows, each not in there)
        for (each, variable), rows in zip(labels, came[len(panels) :], strict=True)
    ]


def counted(
    stack: Stack, node: str, queries: Sequence[str], labels: Sequence[tuple[str, str]] = ()
) -> list[int | str]:
    """Return the row count of each query, then the series count of each (metric, label). Errors are strings."""
    known = {"queries": queries, "labels": labels}
    words = base64.b64encode(zlib.compress(json.dumps(known).encode(), 9)).decode()
    variables = stack.workspace.inventory.host(node).vars
    url = f"https://{variables['prometheus_address']}:{variables['prometheus_port']}"
    came: list[int | str] = json.loads(stack.on(node, f"python3 -I -c '{quoted(ASK)}' {url} {words}", 120))
    return came


def questions(topology: Topology) -> Iterator[tuple[str, str, bool]]:
    """Yield the panel, PromQL expression and whether the result may be empty, for every query."""
    yield "all: critical alerts", alerts()["target"]["expr"], True
    for each in DASHBOARDS:
        yield from of(each, topology)


def of(dashboard: Dashboard, topology: Topology) -> Iterator[tuple[str, str, bool]]:
    """Yield the queries of one dashboard. The result may be empty if the cluster lacks the service of a panel."""
    there = parts(topology)
    for panel in dashboard.panels():
        lacking = {need for need in (dashboard.needs, panel.needs) if need} - there
        for query in panel.queries:
            yield f"{dashboard.name}: {panel.title}", query.expr, bool(panel.may_be_empty or lacking)


def quoted(program: str) -> str:
    """Quote a program for the single quotes of a shell."""
    return program.replace("'", "'\\''")
