"""A fault lasts long enough for a correctly working service to replace the node."""

import pytest

from cluster_cli.operations.drills.catalogue import drills_named, list_drills
from cluster_cli.operations.drills.limits import DEFAULT_SECONDS, MAX_SECONDS
from cluster_cli.operations.drills.request import default_seconds
from cluster_cli.render.load import parse
from cluster_cli.topology import templates
from cluster_cli.topology.slo import Slo


def seconds(template, drill, old="", new=""):
    text = templates.render_template(template, "shop")
    assert old in text
    topology = parse(text.replace(old, new)).model_copy(update={"monitoring": None, "slo": Slo()})
    return default_seconds(topology, drills_named(list_drills(topology), drill))


def test_a_quick_service_gets_the_default():
    assert seconds("lab", "web/shop/node-killed") == DEFAULT_SECONDS


@pytest.mark.parametrize(
    ("template", "drill", "old", "new", "expected"),
    [
        ("zabbix", "zabbix/servers/node-killed", "failover_delay: 10s", "failover_delay: 25s", 40),
        ("zabbix", "zabbix/servers/node-killed", "failover_delay: 10s", "failover_delay: 5m", MAX_SECONDS),
        ("spark", "spark/masters/node-killed", "max_session: 8s", "max_session: 20s", 35),
    ],
)
def test_a_fault_outlasts_the_wait_for_a_silent_node(template, drill, old, new, expected):
    assert seconds(template, drill, old, new) == expected
