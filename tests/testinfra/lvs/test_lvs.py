"""Tests of an LVS director: its table, its frontends, and the synchronisation of connections."""

import json
import socket
import time

import client
import frontends
import pytest
import sandbox
import units

from cluster_cli.nodes.collect import collect_all

SYNC_SECONDS = 15  # the kernel collects connections for up to 3 s before it sends them
COLLECT = {
    "service": units.state("cluster-lvs"),
    "sandbox": sandbox.question("cluster-lvs"),
    "config": "keepalived --check --config-test --use-file /etc/cluster/lvs/keepalived.conf",
    "state": "python3 -IB /usr/local/lib/cluster/lvs status",
}


def state_of(observed):
    assert observed["state"].rc == 0, observed["state"].stderr
    return json.loads(observed["state"].stdout)


def serving(node, observed):
    """Return the TCP services that have a healthy server."""
    backends = state_of(observed)["backends"]
    return [
        service
        for service in node.vars["lvs_services"]
        if service["protocol"] == "tcp"
        and any(row["up"] and not row["drained"] for row in backends[service["backend"]].values())
    ]


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_configuration_on_disk_is_valid(observed):
    assert observed["config"].rc == 0, observed["config"].stderr


def test_the_kernel_has_the_configured_services(observed):
    assert state_of(observed)["differences"] == []
    assert state_of(observed)["synchronising"], "the kernel does not synchronise connections"


def test_every_server_is_up(node, observed, applications, record_property):
    for backend, servers in state_of(observed)["backends"].items():
        down = [name for name, row in servers.items() if not row["up"] and not row["drained"]]
        if down and backend in applications:
            record_property("note", f"backend {backend}: the application fails its check on {', '.join(down)}")
        else:
            assert not down, f"backend {backend}: {', '.join(down)} failed the check of {node.name}"


def test_every_tcp_frontend_answers_on_its_virtual_ip(node, observed, applications):
    """A health check passes even on a server that lacks the virtual IP, so ask until each server has answered."""
    for service in serving(node, observed):
        address, port, check = service["address"], service["port"], service["check"]
        if check["type"] != "http" or "port" in check or service["backend"] in applications:
            client.stays_open(
                node, address, port, None, client.HANDSHAKE_WAIT
            )  # raises OSError if it cannot connect
            continue
        endpoint = frontends.Endpoint(node, service["frontend"], service, address, port, None)
        assert endpoint.get().status == endpoint.status, f"{address}:{port}{endpoint.path}"
        if service["scheduler"] in ("rr", "wrr") and not service["persistence"]:
            frontends.responding_servers(endpoint)


def test_all_directors_learn_of_a_new_connection(inventory, observed_on):
    first_of = {min(node.vars["lvs_address"], *node.vars["lvs_peers"]): node for node in inventory.group("lvs")}
    for node in first_of.values():
        services = serving(node, observed_on(node.name))
        if not services or not client.is_reachable(node):
            pytest.skip(f"this machine can open no connection through {node.name}")
        addresses = {node.vars["lvs_address"], *node.vars["lvs_peers"]}
        directors = [other for other in inventory.group("lvs") if other.vars["lvs_address"] in addresses]
        assert not (unaware := directors_without_connection(directors, services[0])), (
            f"{', '.join(unaware)} did not learn of a new connection: the network must carry multicast between "
            "the directors (224.0.0.81, UDP port 8848)"
        )


def directors_without_connection(directors, service):
    """Open a connection, and return the directors that do not get it. Routers may change the client's port."""
    target = f"{socket.inet_aton(service['address']).hex()} {service['port']:04x} "
    command = f"grep -iE '^TCP .{{14}}{target}.* ESTABLISHED' /proc/net/ip_vs_conn | cut -c 5-17"

    def connections():
        results = collect_all((node, {"list": command}) for node in directors)
        return {name: set(outcomes["list"].stdout.splitlines()) for name, outcomes in results.items()}

    before, deadline = set().union(*connections().values()), time.monotonic() + SYNC_SECONDS
    with socket.create_connection((service["address"], service["port"]), client.RESPONSE_TIMEOUT):
        while True:
            new = {name: found - before for name, found in connections().items()}
            unaware = [name for name, found in new.items() if not found]
            if len(unaware) in (0, len(new)) or time.monotonic() > deadline:  # a server may close it at once
                return [] if len(unaware) == len(new) else unaware
            time.sleep(0.5)


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 3.5)  # keepalived needs root for the kernel's table
