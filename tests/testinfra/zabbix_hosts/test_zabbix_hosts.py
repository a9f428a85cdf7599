"""Tests of the hosts in the cluster's own Zabbix: each node has one, and the server reaches its agent."""

import json
import time

import pytest

from cluster_node.zabbix.api import COMMAND

SECONDS = 150  # Zabbix asks a new host within a minute of reading its configuration

COLLECT = {"agents": lambda node: "true" if node.vars["zabbix_hosts_api"] else f"{COMMAND} agents"}


def test_the_server_reaches_every_agent(node, host, observed):
    if node.vars["zabbix_hosts_api"]:
        pytest.skip("no node has the token of your Zabbix; `cluster alerts` lists the agents that it cannot reach")
    assert observed["agents"].rc == 0, observed["agents"].stderr
    wanted = [row["host"] for row in node.vars["zabbix_hosts_wanted"] if "address" in row]
    found, deadline = json.loads(observed["agents"].stdout), time.monotonic() + SECONDS
    while (
        faults := {name: why for name in wanted if (why := found.get(name, "no host"))}
    ) and time.monotonic() < deadline:
        time.sleep(5)
        found = json.loads(host.check_output(f"{COMMAND} agents"))
    assert not faults
