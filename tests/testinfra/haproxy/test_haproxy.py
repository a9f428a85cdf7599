"""Tests of haproxy as a load balancer."""

import csv
import io
import shlex
import stat
from functools import partial

import frontends
import sandbox
import units

HEALTH = """
port=$(sed -n '/^frontend _stats/,/^$/s/.*bind .*:\\([0-9]*\\)$/\\1/p' /etc/haproxy/haproxy.cfg | tail -n 1)
exec 3<>/dev/tcp/127.0.0.1/$port
printf 'GET /healthz HTTP/1.0\\r\\n\\r\\n' >&3
cat <&3 | tail -n 1
grep -o 'ok [0-9a-f]*' /etc/haproxy/haproxy.cfg
"""

# These results mean that the health check reached the node, so the fault is in the application (haproxy's
# management guide, section 9.1, check_status).
APPLICATION_FAULTS = ("L4CON", "L6RSP", "L7RSP", "L7STS", "L7TOUT")
# Prints the state of the servers. On a busy node, the verification itself can make a health check time out, so a
# healthy server can be marked as down for a moment. The command therefore retries briefly while a server is marked
# as down and its last check either timed out or succeeded (which means that the server is about to be marked up).
# A connection also times out if the machine is off, so that counts only for the first seconds (field 24).
SHOW_SERVERS = r"""for attempt in 1 2 3 4 5 6 7 8; do
  rows=$(echo 'show stat' | socat - /run/haproxy/admin.sock)
  printf '%s\n' "$rows" | cut -d, -f18,24,37 | grep -Eq '^DOWN.*(L7TOUT|L7OK|,[0-2],(\* )?L4TOUT)$' || break
  sleep 1
done
printf '%s\n' "$rows"
"""

COLLECT = {
    "sandbox": sandbox.question("haproxy"),
    "service": units.state("haproxy"),
    "config": "haproxy -c -q -f /etc/haproxy/haproxy.cfg",
    "health": f"bash -c {shlex.quote(HEALTH)}",
    "admin sockets": "stat --format='%a %n' /run/haproxy/admin.sock /run/haproxy-master.sock",
    "servers": SHOW_SERVERS,
}

ASK = {"statistics": partial(frontends.statistics_statuses, engine="haproxy", path="/metrics")}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_configuration_on_disk_is_valid(observed):
    assert observed["config"].rc == 0, observed["config"].stderr


def test_running_process_has_the_configuration_on_disk(observed):
    running, on_disk = observed["health"].stdout.splitlines()
    assert running == on_disk


def test_every_server_is_up(node, observed, shut, applications, inventory, record_property):
    """haproxy reports every backend server as up.

    Servers of the user's applications are an exception, because an application might not be installed yet. If such
    a server is down, but its machine is reachable or is outside the cluster, the test passes and leaves a note.
    """
    nodes = {address for host in inventory.hosts for address in (host.address, *host.addresses.values())}
    rows = list(csv.DictReader(io.StringIO(observed["servers"].stdout.removeprefix("# "))))
    status = {(row["pxname"], row["svname"]): row["status"] for row in rows}
    checks = {(row["pxname"], row["svname"]): row["check_status"].removeprefix("* ") for row in rows}
    for backend in node.vars["haproxy_backends"]:
        states = {
            server["name"]: status.get((backend["name"], server["name"]), "missing")
            for server in backend["servers"]
        }
        down = {name: text for name, text in states.items() if not text.startswith(("UP", "DRAIN", "no check"))}
        if backend["name"] in shut:
            assert len(down) == len(states), f"{shut[backend['name']]}, but its backend accepts connections"
            record_property("note", shut[backend["name"]])
            continue
        if backend["name"] in applications:
            external = {server["name"] for server in backend["servers"] if server["address"] not in nodes}
            faults = {name for name in down if checks.get((backend["name"], name)) in APPLICATION_FAULTS}
            missing = [name for name in down if name in faults | external]
            if missing:
                text = f"backend {backend['name']}: no application passes the health check on {', '.join(missing)}"
                record_property("note", f"{text}: install or start it")
            down = {name: text for name, text in down.items() if name not in missing}
        one_is_enough = backend.get("one_at_a_time") and len(down) < len(states)
        reasons = (
            f"{name} is {text} (last check: {checks.get((backend['name'], name)) or 'none'})"
            for name, text in down.items()
        )
        assert one_is_enough or not down, f"backend {backend['name']}: {', '.join(reasons)}"


def test_every_http_frontend_reaches_every_server(node, applications, record_property):
    frontends.check_http_frontends(node, "haproxy", applications, record_property)


def test_every_tcp_frontend_reaches_a_server_unless_it_is_fenced(node, shut, applications, record_property):
    frontends.check_tcp_frontends(node, "haproxy", applications, record_property, shut)


def test_clients_stick_to_their_server(node, applications):
    frontends.check_sticky_sessions(node, "haproxy", applications)


def test_http_is_redirected_to_https(node):
    frontends.check_redirects(node, "haproxy")


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 3.0)
    sandbox.check_account(observed["sandbox"], "haproxy")


def test_statistics_need_the_password(asked):
    frontends.check_statistics_password(asked["statistics"])


def test_admin_sockets_are_closed_to_other_accounts(observed):
    """Other accounts cannot write to the admin sockets, so they cannot connect (unix(7)).

    The other permissions have no effect on a socket. If haproxy was running before the first `up`, it keeps its
    umask until it restarts, and creates the master socket with mode 755 at every reload.
    """
    sockets = [line.split() for line in observed["admin sockets"].stdout.splitlines()]
    assert sockets
    open_sockets = [f"{path} (mode {mode})" for mode, path in sockets if int(mode, 8) & stat.S_IWOTH]
    assert not open_sockets, f"every account can connect to {' and '.join(open_sockets)}"
