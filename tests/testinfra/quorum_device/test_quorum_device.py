"""Tests of the quorum device."""

import re

import units

COLLECT = {"service": units.state("corosync-qnetd"), "settings": "corosync-qnetd-tool -s"}


def test_service_runs_and_starts_at_boot(observed):
    assert observed["service"].stdout.split() == ["active", "enabled"]


def test_members_need_tls_and_a_certificate(observed):
    assert re.search(r"TLS:\s+Required \(client certificate required\)", observed["settings"].stdout), observed[
        "settings"
    ]
