"""The entries of a drill's client are read where its program can run."""

from subprocess import CompletedProcess
from types import SimpleNamespace

import pytest

from cluster_cli.contract.drills import DrillClient
from cluster_cli.control.drill_client import ClientControl


@pytest.mark.parametrize(
    ("nodes", "answering", "found"),
    [((), {None}, {1}), (("a", "b"), {"b"}, {1}), (("a", "b"), {None}, None)],
)
def test_entries_without_copies_are_read_on_a_node_of_the_client(monkeypatch, nodes, answering, found):
    control = ClientControl(SimpleNamespace(host=str), DrillClient("files", "drill", nodes=nodes, writes=True))
    monkeypatch.setattr(
        control, "run_step", lambda _step, host, _numbers: CompletedProcess([], int(host not in answering), "[1]")
    )
    assert control.read({1}) == {"the service": found}
