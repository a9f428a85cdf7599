"""The state of backend servers, according to the load balancers."""

import json
import shlex
from collections.abc import Iterator, Mapping
from typing import Any

from cluster_cli.base.haproxy import drained_servers, haproxy_servers
from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.contract.host import Host
from cluster_cli.contract.status import Answers, Status, StatusProblem
from cluster_cli.services.load_balancer.backend_variables import weight
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology

# Prints the upstream and the name of each server that gets no requests.
MARKED_DOWN = (
    """awk '$1 == "upstream" {u = $2} $1 == "server" && / down[ ;]/ {print u, $NF}' /etc/nginx/nginx.conf"""
)
ADMIN = "echo '{}' | socat -t 2 stdio /run/haproxy/admin.sock"
PROBE = """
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


def probes(host_vars: Mapping[str, Any]) -> str:
    """Return the servers for PROBE as JSON. nginx does not report their state, so its node must check them."""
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


def probed_servers(outcome: Outcome) -> dict[str, dict[str, bool]]:
    """Return whether each server is up, by backend, from the output of the probe."""
    try:
        rows: Mapping[str, bool] = json.loads(outcome.stdout or "{}")
    except ValueError:
        return {}
    found: dict[str, dict[str, bool]] = {}
    for key, up in rows.items():
        backend, server = key.split("/", 1)
        found.setdefault(backend, {})[server] = up
    return found


def marked_down(outcome: Outcome) -> set[tuple[str, str]]:
    """Return the nginx upstream servers that get no requests, as (backend, server)."""
    rows = (line.partition(" ") for line in outcome.stdout.splitlines())
    # An upstream is named MODE_BACKEND.
    return {(upstream.partition("_")[2], server) for upstream, _, server in rows}


def backends(balancer: LoadBalancer, found: Mapping[str, Mapping[str, Outcome]]) -> dict[str, Any]:
    """Return the state of each server, and what each load balancer node reports about it.

    A server is up if all reachable load balancer nodes report it as up.
    """
    seen: dict[str, dict[str, dict[str, bool]]] = {}
    drained: set[tuple[str, str]] = set()
    for name in balancer.nodes:
        outcomes = found.get(name, {})
        if balancer.engine == "haproxy":
            views = haproxy_servers(outcomes.get("backends", NOT_RUN))
            drained |= drained_servers(outcomes.get("backends", NOT_RUN))
        else:
            views = probed_servers(outcomes.get("probe", NOT_RUN))
            drained |= marked_down(outcomes.get("drained", NOT_RUN))
        if views:
            seen[name] = views
    return {
        key: {
            "one_at_a_time": backend.one_at_a_time,
            "servers": {
                server: {**server_row(seen, key, server), "drained": (key, server) in drained}
                for server in backend.server_names
            },
        }
        for key, backend in balancer.backends.items()
    }


def server_row(seen: Mapping[str, Mapping[str, Mapping[str, bool]]], backend: str, server: str) -> dict[str, Any]:
    """Return the state of a server."""
    by = {balancer: views.get(backend, {}).get(server, False) for balancer, views in seen.items()}
    return {"up": bool(by) and all(by.values()), "seen_by": by}


def questions(_: Topology, host: Host) -> dict[str, str]:
    """Return the commands for load balancers. For nginx, the command checks the servers."""
    if "nginx" in host.groups:
        probe = f"python3 -c {shlex.quote(PROBE)} {shlex.quote(probes(host.vars))}"
        return {"probe": probe, "drained": MARKED_DOWN}
    if "haproxy" not in host.groups:
        return {}
    tables = [each["name"] for each in host.vars["haproxy_backends"] if each.get("one_at_a_time")]
    words = "; ".join(f"show table {name}" for name in tables)
    return {"backends": ADMIN.format("show stat"), **({"tables": ADMIN.format(words)} if tables else {})}


def described(answers: Answers) -> dict[str, Any]:
    """Return the servers of each load balancer."""
    return {
        name: {"engine": balancer.engine, "backends": backends(balancer, answers.outcomes)}
        for name, balancer in answers.topology.load_balancers.items()
    }


def problems(topology: Topology, document: Mapping[str, Any]) -> Iterator[str | StatusProblem]:
    """Yield each server that is down, or that is drained although the topology does not say so.

    For a backend with `one_at_a_time`, servers that are down are a problem only if no server is up.
    """
    for name, balancer in document["load_balancers"].items():
        for key, backend in balancer["backends"].items():
            alone = backend["one_at_a_time"]
            if alone and not any(row["up"] for row in backend["servers"].values()):
                yield f"{name}: no server of backend {key} is up"
            for server, row in backend["servers"].items():
                if not row["up"] and not alone:
                    yield f"{name}: server {server} of backend {key} is down"
                elif row["drained"] and is_used(topology, name, key, server):
                    what = f"{name}: server {server} of backend {key} gets no requests"
                    yield StatusProblem(
                        f"{what}: a change was interrupted, or an operator drained it", "cluster up"
                    )


def is_used(topology: Topology, balancer: str, backend: str, server: str) -> bool:
    """Return whether a server gets requests according to the topology."""
    found = topology.load_balancers[balancer].backends[backend]
    return weight(topology, found.all_servers[server]) > 0


STATUS = Status("load_balancers", questions, described, problems)
