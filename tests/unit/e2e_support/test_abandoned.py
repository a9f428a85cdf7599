"""Tests for the cleanup after killed test sessions. They need no containers, and take no measurable time."""

from types import SimpleNamespace

import pytest

from cluster_cli.providers.containers.engine import Container
from cluster_cli.providers.containers.plan import LAB_LABEL, TOPOLOGY_LABEL
from tests.e2e.support import abandoned


@pytest.fixture
def removed(monkeypatch, tmp_path):
    """Pretend that each directory has a lab of the same name. Return the names of the labs that are removed."""
    names, nodes = [], []
    for name in ("killed", "killed-not", "running", "new", "user"):
        (tmp_path / name).mkdir()
        labels = {LAB_LABEL: name, TOPOLOGY_LABEL: str(tmp_path / name / "lab/topology.yml")}
        nodes.append(Container(f"{name}-n1", "exited", labels, ()))
    monkeypatch.setattr(abandoned.Engine, "detect", lambda _: SimpleNamespace(containers=lambda _: nodes))
    monkeypatch.setattr(abandoned.Lab, "down", lambda lab, _: names.append(lab.name))
    return names


def test_only_the_labs_of_killed_sessions_are_removed(removed, tmp_path):
    with abandoned.lab_session(tmp_path / "running"):
        (tmp_path / "killed" / abandoned.SESSION_LOCK).touch()
        with abandoned.lab_session(tmp_path / "new"):
            assert removed == ["killed"]


def test_a_session_that_ended_is_not_mistaken_for_a_killed_one(removed, tmp_path):
    for name in ("running", "new"):
        with abandoned.lab_session(tmp_path / name):
            assert removed == []
