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
from cluster_cli.render.drawing import svg
from cluster_cli.render.inventory import Inventory
from cluster_cli.render.picture import build_picture
from cluster_cli.services.backup import status as state
from cluster_cli.services.database.frontends import WRITE
from cluster_cli.services.database.replication_node import format_delay
from cluster_cli.services.monitoring import alerts, health
from cluster_cli.services.monitoring.disk import used_fraction
from cluster_cli.topology.database_copies import backup_nodes_of
from cluster_cli.topology.databases import Database
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import CRITICAL, Monitoring

PATH = "/consoles/index.html"
ANY_NODE = "ANY-NODE"  # a placeholder; it cannot clash with node names, which are in lower case
HOUR, BAR_SECONDS = 3600, 120  # the seconds that a whole chart covers, and the seconds that one bar covers
MIN_REFRESH_SECONDS = 5  # browsers reload the page no more often than this
# The format and the query of each number in a node's row. In the queries, % stands for the node's label selector.
FIGURES = (
    ("%.2f", "node_load1{%}"),
    ("%.0f %%", "100 - 100 * node_memory_MemAvailable_bytes{%} / node_memory_MemTotal_bytes{%}"),
    ("%.0f %%", f"""ceil(100 * {used_fraction('{%,mountpoint="/"}')})"""),
)
CLOCK_FIGURE = ("%+.2f ms", "1000 * cluster_clock_offset_seconds{%}")
RUN_STARTS = "max by (run, verb, about, who, result) (cluster_run_started_timestamp_seconds)"
RUNS_QUERY = f"sort_desc(topk({RECENT_RUNS}, {RUN_STARTS}))"
# Maps each kind of backup job to its column in the backup table. The column "copy" is for the backups themselves,
# "fetch" for binary logs, and "proof" for the restore test.
COLUMNS = {"copies": "copy", "files": "copy", "own": "copy", "binlogs": "fetch", "proof": "proof"}
Row = dict[str, Any]


def render_page(topology: Topology, monitoring: Monitoring, inventory: Inventory, node: str) -> str:
    """Return the text of the page for one monitoring node."""
    interval = monitoring.interval_seconds
    bar_seconds = max(BAR_SECONDS, 2 * interval)
    nodes, virtual_ips = list(node_rows(inventory)), list(virtual_ip_rows(topology))
    marks = [(row["name"], row["variable"], row["state"]) for row in (*nodes, *virtual_ips)]
    drawing = svg(build_picture(topology, inventory), {name: f"[[ ${variable} ]]" for name, variable, _ in marks})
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
                (problem.name, placeholders_to_actions(problem.summary))
                for problem in health.all_problem_rules(cluster_of(topology))
                if problem.name != "alert"
            ],
            marks=marks,
            holders=possible_holders(topology),
            drawing=drawing,
            virtual_ips=virtual_ips,
            server_states=health.ONE_SERVER_STATES,
            has_clock=bool(inventory.group("ntp")),
            backends=list(backend_rows(topology)),
            databases=list(database_rows(topology)),
            alerts=sorted(alert_rows(topology, node), key=lambda row: bool(row["tone"] != "bad")),
            own_alerts=own_alerts_query(topology, node) if monitoring.rules else "",
            asked=request_rate_query(topology, bar_seconds),
            backups=list(backup_rows(topology)),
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


def node_rows(inventory: Inventory) -> Iterator[Row]:
    """Yield each node with the queries for its row."""
    figures = (*FIGURES, CLOCK_FIGURE) if inventory.group("ntp") else FIGURES
    for number, host in enumerate(inventory.hosts):
        selector = f'instance="{host.name}"'
        yield {
            "name": host.name,
            "address": host.address,
            "variable": f"node{number}",
            "state": f"{health.NODE_STATE_METRIC}{{{selector}}}",
            "figures": [(format_string, expr.replace("%", selector)) for format_string, expr in figures],
        }


def virtual_ip_rows(topology: Topology) -> Iterator[Row]:
    """Yield each virtual IP. Its state is bad unless exactly one node holds it, or a silent node may hold it."""
    for name, balancer in topology.load_balancers.items():
        for vip in balancer.virtual_ips:
            held = f'cluster_virtual_ip_held{{address="{vip.address}"}}'
            nobody = f"count({held} == 0) == {len(balancer.nodes)}"
            yield {
                "name": str(vip.address),
                "address": str(vip.address),
                "balancer": name,
                "prefer": vip.prefer or "",
                "variable": f"vip{str(vip.address).replace('.', '_').replace(':', '_')}",
                "held": f"{held} == 1",
                "state": f"2 * (count({held} == 1) != bool 1) or 0 * ({nobody}) + 2",
                "nobody": nobody,
            }


def backend_rows(topology: Topology) -> Iterator[Row]:
    """Yield each backend with the query for its servers."""
    for name, balancer in topology.load_balancers.items():
        for key in balancer.backends:
            yield {
                "balancer": name,
                "name": key,
                "servers": health.server_state_expr(balancer, key),
            }


def database_rows(topology: Topology) -> Iterator[Row]:
    """Yield each database with the query for its writable nodes."""
    for name, database in topology.databases.items():
        yield {
            "name": name,
            "engine": database.engine,
            "mode": database.mode,
            "nodes": database.nodes,
            "delayed": {node: format_delay(database.delay(node)) for node in database.delayed},
            "one_writer": database.mode != "galera",
            "writers": writers_query(name, database),
            "nobody": no_writer_query(name, database),
        }


def writers_query(name: str, database: Database) -> str:
    """Return the query for the nodes that accept writes.

    For a Galera database behind load balancers, only the node that the load balancers send writes to counts.
    """
    writable = f'cluster_database_writable{{database="{name}"}} == 1'
    if database.mode != "galera" or not database.through:
        return writable
    chosen_server = f'max by (server) (cluster_backend_chosen_server{{proxy="{name}-{WRITE}"}})'
    return f'label_replace({chosen_server}, "instance", "$1", "server", "(.*)") and on (instance) {writable}'


def no_writer_query(name: str, database: Database) -> str:
    """Return a query that has a result if all nodes, or the load balancers, report that no node accepts writes."""
    by_nodes = f'count(cluster_database_writable{{database="{name}"}} == 0) == {len(database.nodes)}'
    return f'{by_nodes} or max(haproxy_server_status{{proxy="{name}-{WRITE}",state=~"UP|DRAIN"}}) == 0'


def backup_rows(topology: Topology) -> Iterator[Row]:
    """Yield a row for each backup on each backup node. The row has a metric label selector for each column."""
    for name, kinds in state.kinds_by_backup(topology).items():
        for node in backup_nodes_of(topology, name):
            selector = f'database="{name}",instance="{node}"'
            yield {
                "name": name,
                "node": node,
                "kinds": {COLUMNS[kind]: f'{{{selector},kind="{kind}"}}' for kind in kinds},
            }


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
            "runbook": rule["annotations"]["runbook"],
        }


def own_alerts_query(topology: Topology, node: str) -> str:
    """Return the query for the start times of the firing alerts that come from the user's rules."""
    names = "|".join(dict.fromkeys(rule["alert"] for rule in alerts.alerting_rules(cluster_of(topology), node)))
    return f'ALERTS_FOR_STATE{{alertname!~"{names}"}} and ignoring (alertstate) ALERTS{{alertstate="firing"}}'


def request_rate_query(topology: Topology, bar_seconds: int) -> str:
    """Return the query for haproxy's request rate, scaled to a maximum of 10, or "" if haproxy is not used."""
    if not any(balancer.engine == "haproxy" for balancer in topology.load_balancers.values()):
        return ""
    rate = f"sum(rate(haproxy_frontend_http_requests_total[{bar_seconds}s]%s))"
    peak = f"max_over_time({rate % ''}[{HOUR}s:{bar_seconds}s])"
    return f"10 * {rate % ' offset %ds'} / ignoring () ({peak} > 0)"


def possible_holders(topology: Topology) -> list[str]:
    """Return the nodes that can hold a virtual IP or accept writes. The page gives each of them a colour."""
    node_lists = [service.nodes for service in topology.load_balancers.values() if service.virtual_ips]
    node_lists += [service.nodes for service in topology.databases.values()]
    return list(dict.fromkeys(name for names in node_lists for name in names))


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
