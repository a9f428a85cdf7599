"""Send the queries of all dashboards to Prometheus. A query must return data unless `may_be_empty` is set."""

import base64
import json
import re
import zlib
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from cluster_cli.contract.dashboards import Dashboard, declared_dashboards
from cluster_cli.services import SERVICES
from cluster_cli.services.monitoring.dashboards.grafana_json import alert_annotations
from cluster_cli.topology.model import Topology

from ..conftest import Stack

DASHBOARDS = tuple(declared_dashboards(SERVICES))
RATE_INTERVAL, TIME_RANGE = "30s", "5m"  # short, because a lab has a sample every 1 to 2 s and little history
# Runs on the node, which has a certificate for Prometheus. Prints the number of rows or the error of each query.
QUERY_PROGRAM = """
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
class QueryResult:
    """A query of a panel or variable, with its result.

    Attributes:
        location: The dashboard and its panel or variable.
        expression: The PromQL expression or the metric.
        rows: The number of rows that Prometheus returned, or its error.
        may_be_empty: Whether an empty result is acceptable.
    """

    location: str
    expression: str
    rows: int | str
    may_be_empty: bool

    @property
    def is_expected(self) -> bool:
        """Return whether the result is as expected."""
        return isinstance(self.rows, int) and (self.rows > 0 or self.may_be_empty)


def expand_variables(expr: str) -> str:
    """Return a query as Grafana sends it with the default selection of all variables."""
    expanded = expr.replace("$__rate_interval", RATE_INTERVAL).replace("$__range", TIME_RANGE)
    return re.sub(r"\$[a-z_]+", ".*", expanded)


def run_all_queries(stack: Stack, node: str) -> list[QueryResult]:
    """Return the results of all queries of all dashboards, even of dashboards that this cluster does not need."""
    topology = stack.workspace.topology
    panels = list(all_queries(topology))
    labels = [(dashboard, variable) for dashboard in DASHBOARDS for variable in dashboard.variables]
    counts = count_rows(
        stack,
        node,
        [expand_variables(expr) for _, expr, _ in panels],
        [(variable.metric, variable.label) for _, variable in labels],
    )
    results = [
        QueryResult(location, expr, rows, may_be_empty)
        for (location, expr, may_be_empty), rows in zip(panels, counts, strict=False)
    ]
    return results + [
        QueryResult(f"{dashboard.name}: ${variable.name}", variable.metric, rows, not dashboard.applies(topology))
        for (dashboard, variable), rows in zip(labels, counts[len(panels) :], strict=True)
    ]


def count_rows(
    stack: Stack, node: str, queries: Sequence[str], labels: Sequence[tuple[str, str]] = ()
) -> list[int | str]:
    """Return the row count of each query, then the series count of each (metric, label). Errors are strings."""
    request = {"queries": queries, "labels": labels}
    payload = base64.b64encode(zlib.compress(json.dumps(request).encode(), 9)).decode()
    variables = stack.workspace.inventory.host(node).vars
    url = f"https://{variables['prometheus_address']}:{variables['prometheus_port']}"
    counts: list[int | str] = json.loads(
        stack.on(node, f"python3 -I -c '{escape_quotes(QUERY_PROGRAM)}' {url} {payload}", 120)
    )
    return counts


def all_queries(topology: Topology) -> Iterator[tuple[str, str, bool]]:
    """Yield (panel, PromQL expression, whether the result may be empty) for every query."""
    yield "all: critical alerts", alert_annotations()["target"]["expr"], True
    for dashboard in DASHBOARDS:
        yield from dashboard_queries(dashboard, topology)


def dashboard_queries(dashboard: Dashboard, topology: Topology) -> Iterator[tuple[str, str, bool]]:
    """Yield the queries of one dashboard. An empty result is accepted if the cluster lacks the panel's service."""
    for panel in dashboard.panels():
        missing = not (dashboard.applies(topology) and panel.applies(topology))
        for query in panel.queries:
            yield f"{dashboard.name}: {panel.title}", query.expr, bool(panel.empty_reason or missing)


def escape_quotes(program: str) -> str:
    """Escape a program's text, so that it can be put between single quotes in a shell command."""
    return program.replace("'", "'\\''")
