"""The verification tells a moving virtual IP from a split brain."""

import runpy
from types import SimpleNamespace

import pytest

from cluster_cli.base.outcome import Outcome
from cluster_cli.nodes import collect
from tests.paths import ROOT

ADDRESS = "10.0.0.100/24"
HOLDS, FREE, SILENT = Outcome(0, ADDRESS, ""), Outcome(0, "", ""), Outcome(255, "", "timed out")


def notes_after_two_holders(monkeypatch, **second_answers):
    """Run the check on nodes that all report the address at first. Return the check's notes."""
    monkeypatch.syspath_prepend(ROOT / "tests/testinfra")
    monkeypatch.setattr(collect, "collect", lambda node, *_, **__: {"addresses": second_answers[node.name]})
    checks = runpy.run_path(str(ROOT / "tests/testinfra/keepalived/test_keepalived.py"))
    variables = {"keepalived_instances": [{"virtual_address": ADDRESS}]}
    nodes, notes = [SimpleNamespace(name=name, vars=variables) for name in second_answers], []
    checks["test_every_virtual_address_has_exactly_one_holder"](
        SimpleNamespace(group=lambda _: nodes), lambda _: {"addresses": HOLDS}, lambda _, text: notes.append(text)
    )
    return notes


def test_an_address_that_moved_passes_with_a_note(monkeypatch):
    (note,) = notes_after_two_holders(monkeypatch, lb1=HOLDS, lb2=FREE)
    assert "was seen on lb1 and lb2, and then only on lb1" in note


@pytest.mark.parametrize(
    ("lb1", "lb2", "message"),
    [(HOLDS, HOLDS, "held by lb1 and lb2"), (FREE, FREE, "held by no node"), (HOLDS, SILENT, "lb2: timed out")],
)
def test_the_check_fails_unless_the_second_answers_show_one_holder(monkeypatch, lb1, lb2, message):
    with pytest.raises(AssertionError, match=message):
        notes_after_two_holders(monkeypatch, lb1=lb1, lb2=lb2)
