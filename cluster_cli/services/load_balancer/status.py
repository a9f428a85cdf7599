"""Report the state of the backend servers, as the load balancers see it."""

import json
import shlex
from collections.abc import Iterator, Mapping
from typing import Any, NotRequired, TypedDict

from cluster_cli.base.haproxy import drained_servers, haproxy_servers, stick_table_server
from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.document import Document
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import QueryResults, Status, StatusProblem
from cluster_cli.services.load_balancer.backend_variables import weight
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology

# Prints the upstream and the name of each server that is marked `down` in nginx.conf, and so gets no requests.
MARKED_DOWN_COMMAND = (
    """awk '$1 == "upstream" {u = $2} $1 == "server" && / down[ ;]/ {print u, $NF}' /etc/nginx/nginx.conf"""
)
ADMIN_COMMAND = "echo '{}' | socat -t 2 stdio /run/haproxy/admin.sock"
LVS_COMMAND = "systemctl --quiet is-active cluster-lvs && python3 -IB /usr/local/lib/cluster/lvs status"
PROBE_PROGRAM = """
import json, socket, sys, urllib.request
def up(s):
    try:
        if s["check"] == "http":
            request = urllib.request.Request(s["url"], headers={"Host": s["host"]} if s["host"] else {})
            return urllib.request.urlopen(request, timeout=2).status == s["expect"]
        if s["check"] == "none":
            return True
        socket.create_connection((s["address"], s["port"]), timeout=2).close()
        return True
    except Exception:
        return False
print(json.dumps({s["key"]: up(s) for s in json.loads(sys.argv[1])}))
"""


class ServerRow(TypedDict):
    """The state of a backend's server, both overall and according to each load balancer node."""

    up: bool
    seen_by: dict[str, bool]
    drained: bool


class BackendRow(TypedDict):
    """The state of a backend. `chosen` has the servers that get all connections if `one_at_a_time` is set."""

    one_at_a_time: bool
    chosen: list[str]
    servers: dict[str, ServerRow]


class DirectorRow(TypedDict):
    """The state of an LVS director. `differences` tells how its kernel's table differs from its configuration."""

    connections: int
    synchronising: bool
    differences: list[str]


class BalancerRow(TypedDict):
    """A load balancer's entry in the status document. Only LVS has `directors`: those that have answered."""

    engine: str
    backends: dict[str, BackendRow]
    directors: NotRequired[dict[str, DirectorRow]]


def probe_targets_json(host_vars: Mapping[str, Any]) -> str:
    """Return the servers for PROBE_PROGRAM as JSON. nginx does not report their state, so they must be probed."""
    return json.dumps(
        [
            {
                "key": f"{backend['name']}/{server['name']}",
                "address": server["address"].strip("[]"),
                "port": server["port"],
                "url": f"http://{server['address']}:{server['port']}{backend['check']['path']}",
                "host": backend["check"]["host"],
                "expect": backend["check"]["expect"],
                "check": backend["check"]["type"],
            }
            for backend in host_vars["nginx_backends"]
            for server in backend["servers"]
        ]
    )


def parse_probe_output(outcome: Outcome) -> dict[str, dict[str, bool]]:
    """Return whether each server is up, by backend, from the output of the probe."""
    try:
        rows: Mapping[str, bool] = json.loads(outcome.stdout or "{}")
    except ValueError:
        return {}
    by_backend: dict[str, dict[str, bool]] = {}
    for key, up in rows.items():
        backend, server = key.split("/", 1)
        by_backend.setdefault(backend, {})[server] = up
    return by_backend


def parse_marked_down(outcome: Outcome) -> set[tuple[str, str]]:
    """Return the nginx upstream servers that get no requests, as (backend, server)."""
    rows = (line.partition(" ") for line in outcome.stdout.splitlines())
    # An upstream is named MODE_BACKEND, so the backend is the part after the first underscore.
    return {(upstream.partition("_")[2], server) for upstream, _, server in rows}


def describe_backends(
    balancer: LoadBalancer, outcomes_by_node: Mapping[str, Mapping[str, Outcome]]
) -> dict[str, BackendRow]:
    """Return the state of each server, both overall and according to each load balancer node.

    A server is up if all reachable load balancer nodes report it as up.
    """
    views_by_node: dict[str, dict[str, dict[str, bool]]] = {}
    drained: set[tuple[str, str]] = set()
    for name in balancer.nodes:
        outcomes = outcomes_by_node.get(name, {})
        if balancer.engine == "haproxy":
            view = haproxy_servers(outcomes.get("backends", NOT_RUN))
            drained |= drained_servers(outcomes.get("backends", NOT_RUN))
        elif balancer.engine == "lvs":
            states = director_report(outcomes).get("backends", {})
            view = {key: {server: row["up"] for server, row in rows.items()} for key, rows in states.items()}
            drained |= {
                (key, server) for key, rows in states.items() for server in rows if rows[server]["drained"]
            }
        else:
            view = parse_probe_output(outcomes.get("probe", NOT_RUN))
            drained |= parse_marked_down(outcomes.get("drained", NOT_RUN))
        if view:
            views_by_node[name] = view
    return {
        key: {
            "one_at_a_time": backend.one_at_a_time,
            "chosen": chosen_servers(balancer, key, outcomes_by_node),
            "servers": {
                server: server_row(views_by_node, key, server, drained=(key, server) in drained)
                for server in backend.server_names
            },
        }
        for key, backend in balancer.backends.items()
    }


def chosen_servers(
    balancer: LoadBalancer, backend: str, outcomes_by_node: Mapping[str, Mapping[str, Outcome]]
) -> list[str]:
    """Return the servers that get all new connections of a backend with `one_at_a_time`. Normally, it is one."""
    tables = (outcomes_by_node.get(node, {}).get("tables", NOT_RUN) for node in balancer.nodes)
    servers = list(balancer.backends[backend].server_names)
    return sorted({server for table in tables if (server := stick_table_server(table, backend, servers))})


def is_reported(backend: BackendRow) -> bool:
    """Return whether any load balancer node has reported the state of a backend's servers."""
    return any(row.get("seen_by", True) for row in backend["servers"].values())


def server_row(
    views_by_node: Mapping[str, Mapping[str, Mapping[str, bool]]], backend: str, server: str, *, drained: bool
) -> ServerRow:
    """Return whether a server is up, both overall and according to each load balancer node."""
    seen_by = {balancer: view.get(backend, {}).get(server, False) for balancer, view in views_by_node.items()}
    return {"up": bool(seen_by) and all(seen_by.values()), "seen_by": seen_by, "drained": drained}


def queries(_: Topology, host: Host) -> dict[str, str]:
    """Return the status commands to run on a load balancer node. For nginx, one of them probes the servers."""
    if "lvs" in host.groups:
        return {"lvs": LVS_COMMAND}
    if "nginx" in host.groups:
        probe = f"python3 -c {shlex.quote(PROBE_PROGRAM)} {shlex.quote(probe_targets_json(host.vars))}"
        return {"probe": probe, "drained": MARKED_DOWN_COMMAND}
    if "haproxy" not in host.groups:
        return {}
    tables = [backend["name"] for backend in host.vars["haproxy_backends"] if backend.get("one_at_a_time")]
    commands = "; ".join(f"show table {name}" for name in tables)
    return {
        "backends": ADMIN_COMMAND.format("show stat"),
        **({"tables": ADMIN_COMMAND.format(commands)} if tables else {}),
    }


def describe_balancers(answers: QueryResults) -> dict[str, BalancerRow]:
    """Return the engine and the state of the backends for each load balancer."""
    rows: dict[str, BalancerRow] = {}
    for name, balancer in answers.topology.load_balancers.items():
        rows[name] = {"engine": balancer.engine, "backends": describe_backends(balancer, answers.outcomes)}
        if balancer.engine == "lvs":
            reports = {node: director_report(answers.outcomes.get(node, {})) for node in balancer.nodes}
            rows[name]["directors"] = {node: director_row(report) for node, report in reports.items() if report}
    return rows


def director_report(outcomes: Mapping[str, Outcome]) -> dict[str, Any]:
    """Return the output of LVS_COMMAND on a node; empty if it has none."""
    return outcomes.get("lvs", NOT_RUN).json(dict[str, Any]())


def director_row(report: Mapping[str, Any]) -> DirectorRow:
    """Return the state of an LVS director, from the output of LVS_COMMAND."""
    count = sum(row["connections"] for rows in report["backends"].values() for row in rows.values())
    return {"connections": count, "synchronising": report["synchronising"], "differences": report["differences"]}


def director_problems(name: str, balancer: BalancerRow) -> Iterator[StatusProblem]:
    """Yield what was changed by hand in the kernels of LVS directors."""
    for node, row in balancer.get("directors", {}).items():
        if not row["synchronising"]:
            yield StatusProblem(f"{name}: {node} does not synchronise its connections", "cluster up")
        for difference in row["differences"]:
            yield StatusProblem(f"{name}: on {node}, {difference}", "cluster up")


def director_rows(balancers: Mapping[str, BalancerRow]) -> Iterator[tuple[str, str]]:
    """Yield a row with the number of open connections that each LVS director knows."""
    for name, balancer in balancers.items():
        if counts := [f"{node} knows {row['connections']}" for node, row in balancer.get("directors", {}).items()]:
            yield f"connections {name}", ", ".join(counts)


def problems(topology: Topology, document: Document) -> Iterator[str | StatusProblem]:
    """Yield a problem for each server that is down, or that is drained although it should get requests.

    In a backend with `one_at_a_time`, all connections go to one server. Servers that are down are therefore a
    problem only if no server of that backend is up.
    """
    for name, balancer in STATUS.of(document).items():
        yield from director_problems(name, balancer)
        reported = {key: backend for key, backend in balancer["backends"].items() if is_reported(backend)}
        if balancer["backends"] and not reported:
            yield f"{name}: the state of its servers is unknown, because none of its nodes reports it"
        for key, backend in reported.items():
            one_at_a_time = backend["one_at_a_time"]
            if one_at_a_time and not any(row["up"] for row in backend["servers"].values()):
                yield f"{name}: no server of backend {key} is up"
            for server, row in backend["servers"].items():
                if not row["up"] and not one_at_a_time:
                    yield f"{name}: server {server} of backend {key} is down"
                elif row["drained"] and should_get_requests(topology, name, key, server):
                    message = f"{name}: server {server} of backend {key} gets no requests"
                    yield StatusProblem(
                        f"{message}: a change was interrupted, or an operator drained it", "cluster up"
                    )


def should_get_requests(topology: Topology, balancer: str, backend: str, server: str) -> bool:
    """Return whether a server should get requests according to the topology."""
    settings = topology.load_balancers[balancer].backends[backend]
    return weight(topology, settings.all_servers[server]) > 0


STATUS: Status[dict[str, BalancerRow]] = Status(
    "load_balancers", queries, describe_balancers, problems, director_rows
)
