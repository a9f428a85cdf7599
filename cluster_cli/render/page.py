"""The status page of a monitoring node: a console template, which Prometheus evaluates for each request.

Actions of the template are written as `[[ ... ]]`, because Ansible would evaluate Prometheus's own braces. The
role `prometheus` turns them into braces. Prometheus escapes the results of actions (Go's html/template).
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
from cluster_cli.render.picture import picture
from cluster_cli.services.backup import status as state
from cluster_cli.services.database.frontends import WRITE
from cluster_cli.services.database.replication_node import span
from cluster_cli.services.monitoring import alerts, health
from cluster_cli.services.monitoring.disk import used_share
from cluster_cli.topology.database_copies import backup_nodes_of
from cluster_cli.topology.databases import Database
from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import CRITICAL, Monitoring

PATH = "/consoles/index.html"
ANY_NODE = "ANY-NODE"  # a placeholder; it cannot clash with node names, which are in lower case
HOUR, SLOT = 3600, 120  # seconds: the time range of the charts, and of one bar
SOONEST = 5  # minimum interval in seconds at which browsers reload the page
FIGURES = (
    ("%.2f", "node_load1{%}"),
    ("%.0f %%", "100 - 100 * node_memory_MemAvailable_bytes{%} / node_memory_MemTotal_bytes{%}"),
    ("%.0f %%", f"""ceil(100 * {used_share('{%,mountpoint="/"}')})"""),
    ("%+.2f ms", "1000 * cluster_clock_offset_seconds{%}"),
)
RUN_STARTS = "max by (run, verb, about, who, result) (cluster_run_started_timestamp_seconds)"
RUNS = f"sort_desc(topk({RECENT_RUNS}, {RUN_STARTS}))"
# Maps each kind of backup job to its column in the backup table. "fetch" is for binary logs, and "proof" for the
# restore test.
COLUMNS = {"copies": "copy", "files": "copy", "own": "copy", "binlogs": "fetch", "proof": "proof"}
Row = dict[str, Any]


def page(topology: Topology, monitoring: Monitoring, inventory: Inventory, node: str) -> str:
    """Return the text of the page for one monitoring node."""
    interval = monitoring.interval_seconds
    slot = max(SLOT, 2 * interval)
    nodes, virtual_ips = list(node_rows(inventory)), list(virtual_ip_rows(topology))
    marks = [(row["name"], row["variable"], row["state"]) for row in (*nodes, *virtual_ips)]
    drawing = svg(picture(topology, inventory), {name: f"[[ ${variable} ]]" for name, variable, _ in marks})
    return (
        environment()
        .get_template("page.html.j2")
        .render(
            cluster=topology.name,
            node=node,
            refresh=max(SOONEST, interval),
            hour=HOUR,
            slot=slot,
            moments=range(1, HOUR, slot),  # PromQL has no offset of 0
            all=health.ALL,
            state=health.NODE,
            problem=health.PROBLEM,
            problems=[
                (problem.name, with_actions(problem.summary))
                for problem in health.problems(cluster_of(topology))
                if problem.name != "alert"
            ],
            marks=marks,
            holders=holders(topology),
            drawing=drawing,
            virtual_ips=virtual_ips,
            backends=list(backend_rows(topology)),
            databases=list(database_rows(topology)),
            alerts=sorted(alert_rows(topology, node), key=lambda row: bool(row["tone"] != "bad")),
            asked=requests(topology, slot),
            backups=list(backup_rows(topology)),
            runs=RUNS,
            tones=TONES,
            nodes=nodes,
        )
    )


def pages(topology: Topology, monitoring: Monitoring, inventory: Inventory) -> dict[str, str]:
    """Return the page of each monitoring node. The pages differ only in the name of the node."""
    text = page(topology, monitoring, inventory, ANY_NODE)
    return {node: text.replace(ANY_NODE, node) for node in monitoring.nodes}


def page_urls(inventory: Inventory) -> list[str]:
    """Return the URLs of the page on all monitoring nodes."""
    return [
        f"https://{host.vars['prometheus_address']}:{host.vars['prometheus_port']}{PATH}"
        for host in inventory.group("prometheus")
    ]


def environment() -> Environment:
    """Return the environment of the page's template."""
    return Environment(
        loader=PackageLoader("cluster_cli", "templates"),
        autoescape=True,
        undefined=StrictUndefined,
        trim_blocks=True,
        lstrip_blocks=True,
    )


def node_rows(inventory: Inventory) -> Iterator[Row]:
    """Yield each node with the queries for its row."""
    for number, host in enumerate(inventory.hosts):
        selector = f'instance="{host.name}"'
        yield {
            "name": host.name,
            "address": host.address,
            "variable": f"node{number}",
            "state": f"{health.NODE}{{{selector}}}",
            "figures": [(form, expr.replace("%", selector)) for form, expr in FIGURES],
        }


def virtual_ip_rows(topology: Topology) -> Iterator[Row]:
    """Yield each virtual IP. Its state is bad unless exactly one node holds it."""
    for name, balancer in topology.load_balancers.items():
        for vip in balancer.virtual_ips:
            held = f'cluster_virtual_ip_held{{address="{vip.address}"}}'
            yield {
                "name": str(vip.address),
                "address": str(vip.address),
                "balancer": name,
                "prefer": vip.prefer or "",
                "variable": f"vip{str(vip.address).replace('.', '_').replace(':', '_')}",
                "held": f"{held} == 1",
                "state": f"2 * (count({held} == 1) != bool 1) or vector(2)",
            }


def backend_rows(topology: Topology) -> Iterator[Row]:
    """Yield each backend with the query for its servers."""
    for name, balancer in topology.load_balancers.items():
        for key in balancer.backends:
            yield {
                "balancer": name,
                "name": key,
                "servers": health.servers(balancer, key),
            }


def database_rows(topology: Topology) -> Iterator[Row]:
    """Yield each database."""
    for name, database in topology.databases.items():
        yield {
            "name": name,
            "engine": database.engine,
            "mode": database.mode,
            "nodes": database.nodes,
            "delayed": {node: span(database.delay(node)) for node in database.delayed},
            "one_writer": database.mode != "galera",
            "writers": writers(name, database),
        }


def writers(name: str, database: Database) -> str:
    """Return the query for the nodes that take writes. For Galera, that is the node the load balancers chose."""
    writable = f'cluster_database_writable{{database="{name}"}} == 1'
    if database.mode != "galera" or not database.through:
        return writable
    chosen = f'max by (server) (cluster_backend_chosen_server{{proxy="{name}-{WRITE}"}})'
    return f'label_replace({chosen}, "instance", "$1", "server", "(.*)") and on (instance) {writable}'


def backup_rows(topology: Topology) -> Iterator[Row]:
    """Yield each backup on each backup node, with the labels of its metrics by column."""
    for name, kinds in state.kinds(topology).items():
        for node in backup_nodes_of(topology, name):
            selector = f'database="{name}",instance="{node}"'
            yield {
                "name": name,
                "node": node,
                "kinds": {COLUMNS[kind]: f'{{{selector},kind="{kind}"}}' for kind in kinds},
            }


def alert_rows(topology: Topology, node: str) -> Iterator[Row]:
    """Yield each alert of a monitoring node, with a query that returns its value and start time while it fires."""
    for rule in alerts.alerting_rules(cluster_of(topology), node):
        added = ", ".join(("alertname", "alertstate", *rule["labels"]))
        series = ",".join(
            f'{key}="{value}"' for key, value in {"alertname": rule["alert"], **rule["labels"]}.items()
        )
        fires = f'ALERTS{{{series},alertstate="firing"}}'
        since = f'0 * count_values without () ("since", ALERTS_FOR_STATE{{{series}}})'
        both = f"({rule['expr']}) + ignoring ({added}, since) group_left (since) {since}"
        yield {
            "name": rule["alert"],
            "tone": "bad" if rule["labels"]["severity"] == CRITICAL else "warn",
            "expr": f"({both}) and ignoring ({added}, since) {fires}",
            "says": with_actions(rule["annotations"]["summary"]),
            "runbook": rule["annotations"]["runbook"],
        }


def requests(topology: Topology, slot: int) -> str:
    """Return the query for haproxy's request rate, scaled so that its maximum is 10; empty without haproxy."""
    if not any(each.engine == "haproxy" for each in topology.load_balancers.values()):
        return ""
    rate = f"sum(rate(haproxy_frontend_http_requests_total[{slot}s]%s))"
    most = f"max_over_time({rate % ''}[{HOUR}s:{slot}s])"
    return f"10 * {rate % ' offset %ds'} / ignoring () ({most} > 0)"


def holders(topology: Topology) -> list[str]:
    """Return the nodes that can hold a virtual IP or take writes. Each has a colour."""
    node_lists = [each.nodes for each in topology.load_balancers.values() if each.virtual_ips]
    node_lists += [each.nodes for each in topology.databases.values()]
    return list(dict.fromkeys(name for names in node_lists for name in names))


def with_actions(text: str) -> Markup:
    """Return a summary in which `<label>`, `<value>` and `<duration>` are actions of the template."""
    formats: Mapping[str, str] = {"value": "humanize .Value", "duration": "humanizeDuration .Value"}
    actions = re.sub(
        r"&lt;([a-z_]+)&gt;",
        lambda label: f"[[ {formats.get(label[1], f'.Labels.{label[1]}')} ]]",
        str(escape(text)),
    )
    return Markup(actions)
