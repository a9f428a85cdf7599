"""A configuration is checked without the history of the resources that it removes."""

from xml.etree import ElementTree as ET

from cluster_node.pacemaker.cib import without_removed

CIB = """<cib><configuration><resources><clone id="c"><primitive id="kept"/></clone></resources></configuration>
<status><node_state><lrm><lrm_resources>
<lrm_resource id="kept"/><lrm_resource id="kept:1"/><lrm_resource id="removed"/>
</lrm_resources></lrm></node_state></status></cib>"""


def test_only_the_history_of_removed_resources_is_left_out() -> None:
    cib = ET.fromstring(CIB)  # noqa: S314
    assert [item.get("id") for item in without_removed(cib).iter("lrm_resource")] == ["kept", "kept:1"]
    assert len(list(cib.iter("lrm_resource"))) == 3
