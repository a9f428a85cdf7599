"""Generate a monitoring node's status page. It is a console template, which Prometheus evaluates for each request.

Prometheus evaluates the template's actions, which have the form `{{ ... }}`. Ansible would try to evaluate such
braces too, so this module writes `[[ ... ]]` instead. The role `prometheus` turns the brackets into braces.
Prometheus escapes the results of actions (Go's html/template).
"""

import re
from collections.abc import Iterator, Mapping
from typing import Any

from jinja2 import Environment, PackageLoader, StrictUndefined
from markupsafe import Markup, escape

from cluster_cli.base.run_results import RECENT_RUNS, TONES
from cluster_cli.render.cluster import cluster_of
from cluster_cli.render.drawing import PHONE_WIDTH, Picture, svg
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.picture import build_picture
from cluster_cli.services.monitoring import alerts, health
from cluster_cli.services.monitoring.disk import used_fraction
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import CRITICAL, Monitoring

PATH = "/consoles/index.html"
ANY_NODE = "ANY-NODE"  # a placeholder; it cannot clash with node names, which are in lower case
HOUR, BAR_SECONDS = 3600, 120  # the seconds that a whole chart covers, and the seconds that one bar covers
MIN_REFRESH_SECONDS = 5  # browsers reload the page no more often than this
# The label, format and query of each number in a node's row. In the queries, % stands for the node's selector.
FIGURES = (
    ("load", "%.2f", "node_load1{%}"),
    ("memory", "%.0f %%", "100 - 100 * node_memory_MemAvailable_bytes{%} / node_memory_MemTotal_bytes{%}"),
    ("disk", "%.0f %%", f"""ceil(100 * {used_fraction('{%,mountpoint="/"}')})"""),
)
CLOCK_FIGURE = ("clock", "%+.2f ms", "1000 * cluster_clock_offset_seconds{%}")
RUN_STARTS = "max by (run, verb, about, who, result) (cluster_run_started_timestamp_seconds)"
RUNS_QUERY = f"sort_desc(topk({RECENT_RUNS}, {RUN_STARTS}))"
Row = dict[str, Any]


def render_page(topology: Topology, monitoring: Monitoring, inventory: Inventory, node: str) -> str:
    """Return the text of the page for one monitoring node."""
    interval = monitoring.interval_seconds
    bar_seconds = max(BAR_SECONDS, 2 * interval)
    picture, nodes = build_picture(topology, inventory), list(node_rows(topology, inventory))
    marks = [*((row["name"], row["variable"], row["state"]) for row in nodes), *address_marks(picture)]
    health_by_name = {name: f"[[ ${variable} ]]" for name, variable, _ in marks}
    return (
        environment()
        .get_template("page.html.j2")
        .render(
            cluster=topology.name,
            node=node,
            refresh=max(MIN_REFRESH_SECONDS, interval),
            hour=HOUR,
            slot=bar_seconds,
            moments=range(1, HOUR, bar_seconds),  # starts at 1, because PromQL rejects an offset of 0
            all=health.CLUSTER_STATE_METRIC,
            state=health.NODE_STATE_METRIC,
            problem=health.PROBLEM_METRIC,
            problems=[
                problem for problem in health.all_problem_rules(cluster_of(topology)) if problem.name != "alert"
            ],
            marks=marks,
            drawing=svg(picture, health_by_name),
            narrow_drawing=svg(picture, health_by_name, PHONE_WIDTH),
            groups=[group for group in picture.groups if group.lines],
            actions=placeholders_to_actions,
            alerts=sorted(alert_rows(topology, node), key=lambda row: bool(row["tone"] != "bad")),
            own_alerts=own_alerts_query(topology, node) if monitoring.rules else "",
            asked=request_rate_query(picture, bar_seconds),
            runs=RUNS_QUERY,
            tones=TONES,
            nodes=nodes,
        )
    )


def render_pages(topology: Topology, monitoring: Monitoring, inventory: Inventory) -> dict[str, str]:
    """Return the page of each monitoring node. The pages differ only in the name of the node."""
    text = render_page(topology, monitoring, inventory, ANY_NODE)
    return {node: text.replace(ANY_NODE, node) for node in monitoring.nodes}


def page_urls(inventory: Inventory) -> list[str]:
    """Return the URLs of the page on all monitoring nodes."""
    return [
        f"https://{host.vars['prometheus_address']}:{host.vars['prometheus_port']}{PATH}"
        for host in inventory.group("prometheus")
    ]


def environment() -> Environment:
    """Return the Jinja environment for the page's template."""
    return Environment(
        loader=PackageLoader("cluster_cli", "templates"),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )


def node_rows(topology: Topology, inventory: Inventory) -> Iterator[Row]:
    """Yield each node with the queries for its row."""
    figures = (*FIGURES, CLOCK_FIGURE) if topology.time else FIGURES
    for number, host in enumerate(inventory.hosts):
        selector = f'instance="{host.name}"'
        yield {
            "name": host.name,
            "address": host.address,
            "variable": f"node{number}",
            "state": f"{health.NODE_STATE_METRIC}{{{selector}}}",
            "figures": [(label, form, expr.replace("%", selector)) for label, form, expr in figures],
        }


def address_marks(picture: Picture) -> Iterator[tuple[str, str, str]]:
    """Yield each address that a node must hold, with its variable and the query for its state.

    The state is bad unless exactly one node holds the address, or a silent node may hold it.
    """
    lines = (line for group in picture.groups for line in group.lines if line.label in group.addresses)
    for number, line in enumerate(lines):
        nobody = f"count({line.holder} == 0) == {len(line.candidates)}"
        yield line.label, f"address{number}", f"2 * (count({line.holder} == 1) != bool 1) or 0 * ({nobody}) + 2"


def alert_rows(topology: Topology, node: str) -> Iterator[Row]:
    """Yield each alert of a monitoring node. While an alert fires, its query returns its value and start time."""
    for rule in alerts.alerting_rules(cluster_of(topology), node):
        added_labels = ", ".join(("alertname", "alertstate", *rule["labels"]))
        series = ",".join(
            f'{key}="{value}"' for key, value in {"alertname": rule["alert"], **rule["labels"]}.items()
        )
        firing = f'ALERTS{{{series},alertstate="firing"}}'
        since = f'0 * count_values without () ("since", ALERTS_FOR_STATE{{{series}}})'
        with_start_time = f"({rule['expr']}) + ignoring ({added_labels}, since) group_left (since) {since}"
        yield {
            "name": rule["alert"],
            "tone": "bad" if rule["labels"]["severity"] == CRITICAL else "warn",
            "expr": f"({with_start_time}) and ignoring ({added_labels}, since) {firing}",
            "says": placeholders_to_actions(rule["annotations"]["summary"]),
        }


def own_alerts_query(topology: Topology, node: str) -> str:
    """Return the query for the start times of the firing alerts that come from the user's rules."""
    names = "|".join(dict.fromkeys(rule["alert"] for rule in alerts.alerting_rules(cluster_of(topology), node)))
    return f'ALERTS_FOR_STATE{{alertname!~"{names}"}} and ignoring (alertstate) ALERTS{{alertstate="firing"}}'


def request_rate_query(picture: Picture, bar_seconds: int) -> str:
    """Return the query for the rate of requests, scaled to a maximum of 10; "" if no group counts requests."""
    if not (counters := "|".join(dict.fromkeys(group.requests for group in picture.groups if group.requests))):
        return ""
    rate = f'sum(rate({{__name__=~"{counters}"}}[{bar_seconds}s]%s))'
    peak = f"max_over_time({rate % ''}[{HOUR}s:{bar_seconds}s])"
    return f"10 * {rate % ' offset %ds'} / ignoring () ({peak} > 0)"


def placeholders_to_actions(text: str) -> Markup:
    """Return an alert's or problem's summary with its placeholders replaced by template actions.

    The placeholders are `<value>`, `<duration>`, and any label name in angle brackets.
    """
    formats: Mapping[str, str] = {"value": "humanize .Value", "duration": "humanizeDuration .Value"}
    actions = re.sub(
        r"&lt;([a-z_]+)&gt;",
        lambda label: f"[[ {formats.get(label[1], f'.Labels.{label[1]}')} ]]",
        str(escape(text)),
    )
    return Markup(actions)
