"""A plan reports which services would be reloaded, restarted or stopped."""

from typing import Any

import pytest

from cluster_cli.runs.service_effects import (
    PACKAGES_MODULE,
    SERVICE_MODULE,
    STOP_MODULE,
    CheckModeCorrector,
    describe_effect,
)


def event(module: str, changed: bool, args: dict[str, Any], node: str = "lb1", **result: Any) -> dict[str, Any]:
    """Return a result as ansible-runner reports it."""
    res = {"changed": changed, "invocation": {"module_args": args}, **result}
    return {"event": "runner_on_ok", "event_data": {"host": node, "task_action": module, "res": res}}


HAPROXY = {
    "service": "haproxy",
    "config": ["/etc/haproxy/haproxy.cfg", "/etc/cluster/certificates"],
    "restart_config": ["/etc/systemd/system/haproxy.service.d/40-sandbox.conf"],
    "reload": True,
}


@pytest.mark.parametrize(
    ("path", "action"),
    [
        ("/etc/haproxy/haproxy.cfg", "reload"),
        ("/etc/cluster/certificates/shop/cert.pem", "reload"),
        ("/etc/systemd/system/haproxy.service.d/40-sandbox.conf", "restart"),
        ("/etc/haproxy/haproxy.cfg.old", None),
    ],
)
def test_a_changed_file_reloads_or_restarts_its_service(path: str, action: str | None) -> None:
    """Check mode reports the reload or restart that `up` would do, but only on the node whose file changes."""
    expected = CheckModeCorrector()
    expected(event("cluster.core.managed_files", True, {}, paths=[path]))
    result = expected(event(SERVICE_MODULE, False, HAPROXY, action="none"))["event_data"]["res"]
    assert (result["changed"], result["action"]) == (action is not None, action or "none")
    other_node = event(SERVICE_MODULE, False, HAPROXY, node="lb2", action="none")
    assert expected(other_node) == other_node


def test_each_effect_has_its_own_text() -> None:
    """Changed and stopped services have different texts."""
    result = event(SERVICE_MODULE, True, HAPROXY, action="reload")["event_data"]["res"]
    assert describe_effect(SERVICE_MODULE, result) == "reload haproxy"
    assert (
        describe_effect(SERVICE_MODULE, result | {"restart_omitted": True, "action": "none"}) == "restart haproxy"
    )
    stopped = event(STOP_MODULE, True, {"names": ["keepalived", "haproxy"]})["event_data"]["res"]
    assert describe_effect(STOP_MODULE, stopped) == "stop keepalived, haproxy"
    assert describe_effect("ansible.builtin.user", {"changed": True}) == ""


def test_changed_comments_in_a_unit_file_restart_nothing() -> None:
    paths = HAPROXY["restart_config"]
    corrector = CheckModeCorrector()
    corrector(
        event(
            "cluster.core.managed_files",
            True,
            {},
            paths=paths,
            comments_only=paths,
            diff=[{"after_header": paths[0]}],
        )
    )
    unchanged = event(SERVICE_MODULE, False, HAPROXY, action="none")
    assert corrector(unchanged) == unchanged


def test_a_missing_package_is_one_change_on_each_node() -> None:
    corrector = CheckModeCorrector()

    def is_change(node: str, *missing: str) -> bool:
        return corrector(event(PACKAGES_MODULE, True, {}, node, missing=missing))["event_data"]["res"]["changed"]

    assert is_change("lb1", "haproxy", "chrony")
    assert not is_change("lb1", "haproxy")
    assert is_change("lb1", "haproxy", "socat")
    assert is_change("lb2", "haproxy")
