"""Tests of Kubernetes: a pod on each node reaches the other pods, a Service and DNS, and the Ingress answers."""

import json

import client
import pytest
import units

from cluster_cli.nodes.collect import Program

PROGRAM = "/usr/local/lib/cluster/kubernetes"
# Runs BusyBox's clients in this node's pod of the DaemonSet `check`. Each pod answers with the name of its node.
# Pods and rules follow a change within seconds, so the requests are repeated until all have the right answer.
FROM_POD = f"""
import json, socket, sys, time
sys.path.insert(0, "{PROGRAM}")
from cluster_node.kubernetes import pods, tools
SCRIPT = '''
get() {{ wget -q -T 3 -O - "http://$1:8080/"; }}
echo "service $(get check)"
for address in $(nslookup -type=a pods.cluster-check.svc.cluster.local | while read -r a b; do
  case "$a $b" in *:53) ;; Address:*) echo "$b" ;; esac; done); do
  echo "pod $(get $address)"; echo "address $address"
done
'''
wanted, end = set(sys.argv[1:]), time.monotonic() + 30
while True:
    found = {{"runs": False, "service": [], "pod": [], "address": []}}
    for pod in list(pods.running(pods.named("check", "cluster-check")))[:1]:
        found["runs"] = True
        done = tools.attempt(*pods.CTR, "tasks", "exec", f"--exec-id=v{{time.time_ns()}}", pod, "sh", "-c", SCRIPT)
        for kind, *names in map(str.split, done.stdout.splitlines()):
            found[kind] += names
    if (found["service"] and wanted <= set(found["pod"])) or not wanted or time.monotonic() > end:
        break
    time.sleep(1)
def is_silent(address):
    with socket.socket() as connection:
        connection.settimeout(4)
        return connection.connect_ex((address, 8080))
found["silent"] = list(filter(is_silent, found["address"]))
print(json.dumps(found))
"""
# Stores a Secret, and reads it from etcd.
STORED_SECRET = f"""
import base64, json, secrets, sys
sys.path.insert(0, "{PROGRAM}")
from cluster_node.etcd.client import encoded
from cluster_node.kubernetes import api, members
server, name = api.Api(sys.argv[1]), "verify-" + secrets.token_hex(4)
path = "/api/v1/namespaces/cluster-check/secrets"
server.call("POST", path, {{"metadata": {{"name": name}}, "stringData": {{"value": "plain text"}}}})
try:
    row = members.Member().call("kv/range", key=encoded("/registry/secrets/cluster-check/" + name))["kvs"][0]
finally:
    server.call("DELETE", path + "/" + name)
print(base64.b64decode(row["value"]).decode("ascii", "replace"))
"""


def is_control_plane(node):
    return node.name in node.vars["kubernetes_control_plane"]


def endpoint(node):
    return node.vars["kubernetes_configuration"][0]["controlPlaneEndpoint"]


def pod_question(node):
    """Without the built-in network, the user may not have installed one yet, so nothing is waited for."""
    return Program(
        FROM_POD, tuple(node.vars["kubernetes_nodes"]) if node.vars["kubernetes_builtin_network"] else ()
    )


COLLECT = {
    "services": units.state("containerd", "kubelet"),
    "status": f"python3 -IB {PROGRAM} status",
    "pod": pod_question,
    "secret": lambda node: Program(STORED_SECRET, (endpoint(node),)) if is_control_plane(node) else "true",
    "keys": "find /etc/kubernetes -type f '(' -name '*.key' -o -name '*.conf' -o -name 'encry*' ')' -perm /077",
}


def answer(outcome):
    assert outcome.rc == 0, outcome.stderr
    return json.loads(outcome.stdout)


@pytest.fixture
def pod(node, observed):
    found = answer(observed["pod"])
    if not (found["runs"] or node.vars["kubernetes_builtin_network"]):
        pytest.skip("no pod runs here yet; install a network plugin")
    return found


def test_services_run_and_start_at_boot(observed):
    assert observed["services"].stdout.split().count("active") == 2
    assert observed["services"].stdout.split().count("enabled") == 2


def test_the_control_plane_works(node, observed):
    if not is_control_plane(node):
        pytest.skip("it is a worker")
    state = answer(observed["status"])
    assert [name for name, is_up in state["servers"].items() if not is_up] == []
    assert state.get("etcd", {}).get("state") in ("leader", "follower")
    assert sorted(state["members"]) == sorted(node.vars["kubernetes_control_plane"])


def test_a_pod_runs_here(pod):
    assert pod["runs"], "the pod of the DaemonSet `check` does not run"


def test_dns_and_a_service_answer_a_pod(pod):
    assert pod["service"], "the Service `check` in the namespace cluster-check does not answer"


def test_a_pod_reaches_the_pods_of_all_nodes(node, pod):
    assert sorted(node.vars["kubernetes_nodes"].keys() - set(pod["pod"])) == [], "no answer from these nodes' pods"


def test_the_node_itself_reaches_the_pods_as_webhooks_and_node_ports_need(pod):
    assert pod["silent"] == []


@pytest.mark.usefixtures("pod")
def test_the_ingress_answers(node, pytestconfig):
    if node.name not in node.vars["kubernetes_ingress_nodes"]:
        pytest.skip("it runs no ingress controller")
    address, port = (
        endpoint(node).rpartition(":")[0],
        pytestconfig.cluster_workspace.topology.kubernetes.ingress.port,
    )
    response = client.get(node, address, port, Host=node.vars["kubernetes_check_host"])
    assert (response.status, response.body.strip() in node.vars["kubernetes_nodes"]) == (200, True), response.body


def test_secrets_are_encrypted_in_etcd(node, observed):
    if not is_control_plane(node):
        pytest.skip("it is a worker")
    assert observed["secret"].rc == 0, observed["secret"].stderr
    assert observed["secret"].stdout.startswith("k8s:enc:")
    assert "plain text" not in observed["secret"].stdout


def test_only_root_can_read_keys(observed):
    assert observed["keys"].stdout == ""
