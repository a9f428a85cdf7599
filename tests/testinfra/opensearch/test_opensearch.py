"""Tests of OpenSearch: each node is a member, the index is complete, and the proxy demands a login."""

import json

import sandbox
import units

UNITS = ("cluster-opensearch", "cluster-opensearch-proxy")
REQUEST = """sudo python3 -c 'import http.client, ssl, sys
context = ssl.create_default_context(cafile=sys.argv[2])
link = http.client.HTTPSConnection(sys.argv[1], int(sys.argv[3]), timeout=30, context=context)
link.request("GET", "/")
print(link.getresponse().status)' %s %s %s"""

COLLECT = {
    "status": "python3 -IB /usr/local/lib/cluster/opensearch status",
    **{unit: units.state(unit) for unit in UNITS},
    **{f"sandbox of {unit}": sandbox.question(unit) for unit in UNITS},
}


def test_servers_run_and_start_at_boot(observed):
    for unit in UNITS:
        assert observed[unit].stdout.split() == ["active", "enabled"], unit


def test_the_node_is_a_member_and_no_index_is_lost(observed):
    state = json.loads(observed["status"].stdout)
    assert state["state"] == "member"
    assert state["health"] != "red"


def test_the_proxy_has_a_valid_certificate_and_demands_a_login(node, host):
    for address in node.vars["opensearch_addresses"]:
        authority, port = node.vars["opensearch_authority"], str(node.vars["opensearch_port"])
        assert host.check_output(REQUEST, address, authority, port) == "401"


def test_servers_are_sandboxed(observed):
    for unit in UNITS:
        sandbox.check_exposure(observed[f"sandbox of {unit}"], 2.5)
