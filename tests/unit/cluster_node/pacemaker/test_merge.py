"""The topology's configuration is merged into a live CIB, and what somebody added by hand stays."""

from xml.etree import ElementTree as ET

import pytest

from cluster_cli.services.pacemaker.cib_xml import render
from cluster_cli.services.pacemaker.parts import Group, Location, Part, Primitive
from cluster_node.base.errors import RefusedError
from cluster_node.pacemaker import merge
from cluster_node.pacemaker.apply import homeless
from cluster_node.pacemaker.cib import lines

EMPTY = """<cib><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
<nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
<nvpair id="cib-bootstrap-options-cluster-name" name="cluster-name" value="shop"/>
</cluster_property_set></crm_config><nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
<resources/><constraints/></configuration><status/></cib>"""
DUMMY = "ocf:heartbeat:Dummy"
WEB = Part(
    [Group("web", [Primitive("a", DUMMY)])], [Location("web", "n1", "50")], properties={"stonith-enabled": "true"}
)


def xml(text):
    return ET.fromstring(text.replace("\n", ""))  # noqa: S314


def applied(part, cib=None):
    return merge.merged(xml(EMPTY) if cib is None else cib, xml(render(part, {"resource-stickiness": 100}, {})))


def properties(cib):
    return [(pair.get("name"), pair.get("value")) for pair in cib.iterfind(".//crm_config//nvpair")]


def test_a_second_merge_changes_nothing():
    cib = applied(WEB)
    assert lines(applied(WEB, cib)) == lines(cib)
    assert lines(merge.merged(cib, merge.owned_part(cib.find("configuration")))) == lines(cib)


def test_a_property_is_set_once_and_goes_with_the_topology():
    assert properties(applied(WEB)) == [("cluster-name", "shop"), ("stonith-enabled", "true")]
    assert properties(applied(Part(properties={"batch-limit": 1}), applied(WEB))) == [
        ("cluster-name", "shop"),
        ("batch-limit", "1"),
    ]


def test_a_resource_in_an_owned_group_survives_even_the_group():
    cib = applied(WEB)
    cib.find(".//group").append(xml('<primitive id="mine" class="systemd" type="x"/>'))
    assert [item.get("id") for item in applied(WEB, cib).find(".//group")] == ["a", "mine"]
    without = applied(Part(), cib)
    assert (list(merge.resources(without)), list(merge.additions(without))) == (["mine"], ["resource mine"])


def test_a_resource_of_the_same_name_is_not_overwritten():
    cib = xml(EMPTY)
    cib.find(".//resources").append(xml('<primitive id="a" class="systemd" type="x"/>'))
    with pytest.raises(RefusedError, match="the resource a was added by hand"):
        applied(WEB, cib)


def test_a_constraint_by_hand_keeps_its_resource_from_being_removed():
    cib = applied(WEB)
    cib.find(".//constraints").append(xml('<rsc_location id="cli-prefer-web" rsc="web" node="n2" score="5"/>'))
    assert list(merge.additions(applied(WEB, cib))) == ["constraint cli-prefer-web"]
    with pytest.raises(RefusedError, match="cli-prefer-web was added by hand, and needs the resource web"):
        applied(Part(), cib)


def test_maintenance_of_a_resource_stays_but_a_stop_does_not():
    cib = merge.with_stopped(applied(WEB), ["web"])
    cib.find(".//group/meta_attributes").append(xml('<nvpair id="x" name="maintenance" value="true"/>'))
    once = applied(WEB, cib)
    assert [pair.get("name") for pair in once.iterfind(".//group//nvpair")] == ["maintenance"]
    assert lines(applied(WEB, once)) == lines(once)


def test_only_a_standby_of_the_topology_is_ended():
    cib = merge.with_standby(xml(EMPTY), ["n1"])
    by_hand = '<instance_attributes><nvpair id="nodes-2-standby" name="standby" value="on"/></instance_attributes>'
    cib.find(".//node[@id='2']").append(xml(by_hand))
    assert merge.drained_nodes(cib) == {"n1"}
    assert [pair.get("id") for pair in merge.with_standby(cib, []).iterfind(".//nodes//nvpair")] == [
        "nodes-2-standby"
    ]


@pytest.mark.parametrize(
    ("actions", "expected"),
    [
        (
            [
                "move a ( n1 -> n2 )",
                "stop disk:0 ( Promoted n1 ) due to node availability",
                "promote disk:1 ( Unpromoted -> Promoted n2 )",
            ],
            [],
        ),
        (["stop disk:1 ( Unpromoted n2 ) due to node availability"], []),
        (["stop a ( n1 ) due to node availability", "stop disk:0 ( Promoted n1 )"], ["web", "disk-clone"]),
    ],
)
def test_a_standby_that_would_end_a_service_is_recognised(actions, expected):
    resources = {"web": {"kind": "group", "members": ["a"]}, "disk-clone": {"kind": "clone", "members": ["disk"]}}
    assert homeless({"resources": resources}, actions) == expected
