"""A fault lasts long enough for a correctly working service to replace the node."""

import pytest

from cluster_cli.operations.drills.catalogue import drills_named, list_drills
from cluster_cli.operations.drills.limits import DEFAULT_SECONDS
from cluster_cli.operations.drills.request import default_seconds, longer_faults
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
        ("zabbix", "zabbix/servers/node-killed", "failover_delay: 10s", "failover_delay: 5m", 45),
        ("spark", "spark/masters/node-killed", "max_session: 8s", "max_session: 20s", 35),
    ],
)
def test_a_fault_outlasts_the_wait_for_a_silent_node(template, drill, old, new, expected):
    assert seconds(template, drill, old, new) == expected


def longer(template, old="", new=""):
    topology = parse(templates.render_template(template, "shop").replace(old, new))
    return longer_faults(topology, list_drills(topology))


def test_a_service_that_waits_gets_the_time_of_the_objective():
    assert longer("san")["pacemaker/web/node-killed"] == 180
    assert set(longer("san", "outage: 3m", "outage: 1h").values()) == {240}
    assert longer("san", "outage: 3m", "outage: 45s") == {}


def test_no_fault_lasts_longer_if_it_interrupts_clients_or_no_service_waits():
    topology = parse(templates.render_template("san", "shop"))
    others = {it.name for it in list_drills(topology) if not (it.survivable and it.name.startswith("pacemaker/"))}
    assert others
    assert not others & longer("san").keys()


def test_the_fault_of_a_template_outlasts_the_wait_for_sbd():
    [drill] = drills_named(
        list_drills(parse(templates.render_template("san", "shop"))), "pacemaker/web/node-killed"
    )
    assert drill.target.takeover_seconds == 110
