"""Fixtures for the tests of Ansible modules."""

import pytest
from ansible_collections.cluster.core.plugins.module_utils import systemd_bus


@pytest.fixture
def unit(monkeypatch):
    """Return the properties that a fake systemd reports for every unit. Tests can change them."""
    state = {"ActiveState": "active", "InvocationID": "1"}

    def properties(names, wanted):
        keys = [name.partition(".")[2] for name in wanted]
        return [{key: state.get(key) for key in keys} for _ in names]

    monkeypatch.setattr(systemd_bus, "properties", properties)
    return state
