"""The topology's labels, taints and drains leave alone what others have set on a node."""

from cluster_node.kubernetes.nodes import patch_for

OWN, FOREIGN = {"key": "gpu", "effect": "NoSchedule"}, {"key": "theirs", "value": "x", "effect": "NoExecute"}


def wanted(labels=None, taints=(), drained=False) -> dict:
    return {"labels": labels or {}, "taints": list(taints), "drained": drained}


def after(*steps: dict, **spec: object) -> dict:
    """Apply each step as the API would, and check that a second patch is empty."""
    node = {"metadata": {"resourceVersion": "1", "labels": {"theirs": "x"}}, "spec": spec}
    for step in steps:
        patch = patch_for(node, step)
        labels = node["metadata"]["labels"] | patch["metadata"]["labels"]
        kept = {key: value for key, value in labels.items() if value is not None}
        node = {"metadata": patch["metadata"] | {"labels": kept}, "spec": patch["spec"]}
        assert patch_for(node, step) == {}
    return node


def test_only_own_labels_and_taints_are_removed() -> None:
    first = wanted({"disk": "ssd"}, [OWN])
    assert after(first, taints=[FOREIGN])["spec"]["taints"] == [FOREIGN, OWN]
    assert after(first)["metadata"]["labels"] == {"theirs": "x", "disk": "ssd"}
    node = after(first, wanted(), taints=[FOREIGN])
    assert (node["metadata"]["labels"], node["spec"]["taints"]) == ({"theirs": "x"}, [FOREIGN])


def test_a_drain_cordons_and_its_end_keeps_the_cordon_of_somebody_else() -> None:
    assert after(wanted(drained=True))["spec"]["unschedulable"]
    assert not after(wanted(drained=True), wanted())["spec"]["unschedulable"]
    cordoned = after(wanted(drained=True), unschedulable=True)
    assert patch_for(cordoned, wanted()) == {}
