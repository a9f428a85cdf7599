"""Tests of the blackbox exporter. The Prometheus on the same node uses it to probe the frontends like a client."""

import json
import socket

import sandbox
import units

from cluster_cli.nodes.collect import Program

# Arguments: TARGETS PORT. Retries failed probes for up to 10 seconds, in case a virtual IP has just moved.
PROBES = """
import json, sys, time, urllib.parse, urllib.request
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
def succeeds(module, target):
    query = urllib.parse.urlencode({"module": module, "target": target})
    page = opener.open(f"http://127.0.0.1:{sys.argv[2]}/probe?{query}", timeout=10).read().decode()
    return "\\nprobe_success 1\\n" in page
patience = time.monotonic() + 10
for module, target in json.loads(sys.argv[1]):
    while not (found := succeeds(module, target)) and time.monotonic() < patience:
        time.sleep(0.5)
    print(module, "succeeds" if found else "fails")
"""


def targets(node) -> list[dict]:
    """Return the targets that Prometheus probes through this exporter."""
    return [
        target for job in node.vars["prometheus_jobs"] if job.get("path") == "/probe" for target in job["targets"]
    ]


def probes(node) -> list[tuple[str, str]]:
    """Return the module and the target of each probe."""
    return [(target["params"]["module"], target["params"]["target"]) for target in targets(node)]


def probe_program(node) -> Program:
    """Return the program that runs all probes."""
    return Program(PROBES, (json.dumps(probes(node)), str(node.vars["blackbox_exporter_port"])))


UNIT = "prometheus-blackbox-exporter"
COLLECT = {
    "sandbox": sandbox.question(UNIT),
    "service": units.state(UNIT),
    "seen": probe_program,
    "capabilities": f"grep ^Cap /proc/$(systemctl show -P MainPID {UNIT})/status",
}


def connect_from_control_machine(node) -> str:
    """Return "answered" if the control machine can connect to the exporter, and "silence" otherwise."""
    try:
        socket.create_connection((node.address, node.vars["blackbox_exporter_port"]), timeout=2).close()
        return "answered"
    except OSError:
        return "silence"


ASK = {"from elsewhere": connect_from_control_machine}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_requests_from_other_machines_are_refused(asked):
    assert asked["from elsewhere"] == "silence"


def test_clients_get_answers_from_all_frontends(node, observed, applications):
    """The probe of every frontend succeeds.

    Frontends of the user's applications are ignored, because the applications might not be installed yet. If such
    a frontend does not answer, the tests of the load balancers report it.
    """
    assert observed["seen"].rc == 0, observed["seen"].stderr
    ignored = {
        target["params"]["module"] for target in targets(node) if target["labels"].get("proxy") in applications
    }
    results = [line for line in observed["seen"].stdout.splitlines() if line.split()[0] not in ignored]
    assert results == [f"{name} succeeds" for name, _ in probes(node) if name not in ignored]


def test_service_has_no_capabilities(observed):
    rows = dict(row.split(":\t") for row in observed["capabilities"].stdout.splitlines())
    assert int(rows["CapPrm"], 16) == int(rows["CapEff"], 16) == 0


def test_service_is_sandboxed(observed):
    sandbox.check_exposure(observed["sandbox"], 2.9)
