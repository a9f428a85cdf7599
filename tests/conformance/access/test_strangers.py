"""Nobody gets in without a credential, and nobody reads along."""

import json

import pytest

from tests.conformance.lab import Lab
from tests.conformance.subject import Subject

from .capture import captured
from .clients import SENDERS, WITHOUT_SENDER, curl, frontend, web
from .ports import ways_in

CONFIG = "/etc/haproxy/haproxy.cfg"


def test_every_port_refuses_a_stranger_or_demands_a_credential(lab: Lab) -> None:
    lab.once("healthy", lab.settle)
    found = lab.once("ways in", lambda: ways_in(lab))
    assert not found, "\n".join(found)


def test_a_marker_never_crosses_the_network_in_clear(lab: Lab, subject: Subject) -> None:
    if (name := subject.service.name) in WITHOUT_SENDER:
        pytest.skip(WITHOUT_SENDER[name])
    marker = f"marker{name.replace('_', '')}4711"
    with captured(lab, marker) as seen:
        SENDERS[name](lab, subject, marker)
    assert seen == []


def test_both_steps_notice_a_broken_service(lab: Lab, subject: Subject) -> None:
    if str(subject) != "web-load_balancer":
        pytest.skip("one service is enough")
    edits = r"/http-request auth/d; /default-server ssl/d; s/:28080/:8080/"
    try:
        for node in ("n1", "n2"):
            lab.stack.on(node, f"sed -i.kept '{edits}' {CONFIG}; systemctl reload haproxy; sleep 3")
        assert any(":18404/tcp" in line for line in ways_in(lab, 18404))
        with captured(lab, "exposed4711") as seen:
            web(lab, subject, "exposed4711")
        assert "n1: marker 8080" in seen
    finally:
        for node in ("n1", "n2"):
            lab.stack.on(node, f"mv {CONFIG}.kept {CONFIG}; systemctl reload haproxy")


def test_a_redirect_of_a_web_server_keeps_the_clients_address(lab: Lab, subject: Subject) -> None:
    if subject.service.name != "web":
        pytest.skip("it has no directories")
    for node in subject.topology.web["shop"].nodes:
        lab.stack.on(node, "mkdir -p -m 755 /srv/www/shop/folder")
    secure = frontend(lab, "secure").removesuffix(":443")
    for site in (secure, secure.replace("https", "http")):
        assert curl(lab, f"{site}/folder", "-o/dev/null", "-w%{redirect_url}") == f"{site}/folder/"


def test_a_labs_controller_obeys_nobody_without_the_secret(lab: Lab, subject: Subject) -> None:
    if subject.service.name != "pacemaker":
        pytest.skip("it has no controllers")
    for device in json.loads(lab.stack.on("n1", "cat /etc/cluster/fencing/node.json"))["devices"]:
        own = device["params"]
        request = f"-I lanplus -H {own['ip']} -p {own['ipport']} -U {own['username']} -R 1 chassis power status"
        assert "is on" in lab.stack.on("n1", f"{own['ipmitool_path']} -C 3 {request}")
        assert "Unable to establish" in lab.stack.on("n1", f"ipmitool -C 0 -P any {request} 2>&1; true")
