"""Tests of a server of Zabbix: it takes part in the failover, and has no default password."""

import json

import units

from cluster_cli.nodes.collect import Program
from cluster_node.zabbix.api import COMMAND, PROGRAM

# Prints whether Admin has the default password. A login would count towards the blocking of that user.
HAS_DEFAULT = f"""
import sys
sys.dont_write_bytecode = True
sys.path.insert(0, "{PROGRAM}")
from cluster_node.zabbix import schema
print(schema.has_default_password())
"""

COLLECT = {
    "services": units.state("zabbix-server", "cluster-zabbix-php", "cluster-zabbix-web"),
    "servers": f"{COMMAND} servers",
    "default": Program(HAS_DEFAULT),
}


def test_services_run_and_start_at_boot(observed):
    words = observed["services"].stdout.split()
    assert (words.count("active"), words.count("enabled")) == (3, 3)


def test_one_server_is_active_and_this_one_works(node, observed):
    assert observed["servers"].rc == 0, observed["servers"].stderr
    states = json.loads(observed["servers"].stdout)["servers"]
    assert list(states.values()).count("active") == 1, states
    assert states[node.vars["zabbix_server_node"]] in ("active", "standby")


def test_the_default_password_is_gone(observed):
    assert observed["default"].stdout.strip() == "False", observed["default"].stderr
