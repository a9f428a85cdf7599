"""The edits that the conformance suite tries agree with the holdings that the services declare."""

import pytest

from cluster_cli.contract.holdings import losses_between
from cluster_cli.render.load import TopologyError, parse
from cluster_cli.services import SERVICES
from tests.conformance.edits import FOLDER, edits_by_example
from tests.conformance.examples import examples

EDITS = [
    pytest.param(path.stem, name, edit, id=f"{path.stem}-{name}-{index}")
    for path in sorted(FOLDER.glob("*.yml"))
    for name, edits in edits_by_example(path.stem).items()
    for index, edit in enumerate(edits)
]


def holdings(topology):
    return [holding for service in SERVICES for holding in service.holdings(topology)]


@pytest.mark.parametrize(("service", "name", "edit"), EDITS)
def test_the_holdings_predict_the_result_of_an_edit(service, name, edit):
    example = examples()[name]
    assert service in [item.name for item in example.services]
    assert sum(map(bool, (edit.asks, edit.refuses, edit.keeps))) == 1
    try:
        losses = list(losses_between(holdings(example.topology), holdings(edited(example, edit))))
    except TopologyError as error:
        refusals, losses = [str(error)], []
    else:
        refusals = [f"{loss.name}: {loss.text} {loss.advice}" for loss in losses if loss.refused]
    if edit.refuses:
        assert edit.live or any(edit.refuses in text for text in refusals), refusals
    else:
        assert not refusals
        assert edit.live or (not losses if edit.keeps else edit.asks in [loss.name for loss in losses]), losses


def edited(example, edit):
    return parse(edit.applied_to(example.path.read_text()), example.path)


@pytest.mark.parametrize("name", examples())
def test_no_two_holdings_have_one_name(name):
    names = [holding.name for holding in holdings(examples()[name].topology)]
    assert len(names) == len(set(names))
