"""The JSON Schema matches the models."""

import pytest
from jsonschema import Draft202012Validator

from cluster_cli.topology import templates
from cluster_cli.topology.schema import duration_in_largest_unit, schema
from cluster_cli.topology.syntax import read
from tests.paths import ROOT

VALID = {name: templates.render_template(name, "shop") for name in templates.template_names()}
VALID |= {str(path.relative_to(ROOT)): path.read_text() for path in ROOT.glob("inventories/*/topology.yml")}
VALID |= {path.stem: path.read_text() for path in ROOT.glob("tests/golden/inventories/*.yml")}
VALIDATOR = Draft202012Validator(schema())


def test_the_schema_is_valid() -> None:
    Draft202012Validator.check_schema(schema())


@pytest.mark.parametrize("name", VALID)
def test_valid_topologies_pass(name: str) -> None:
    VALIDATOR.validate(read(VALID[name])[0].plain)


@pytest.mark.parametrize(
    "text",
    [
        "nodes: {a: {}}",
        "name: shop\nnodes: {}",
        "name: shop\nnodes: {A: {}}",
        "name: shop\nnodes: {a: {adress: 1}}",
        "name: Shop\nnodes: {a: {}}",
        "name: shop\nnodes: {a: {weight: 300}}",
        "name: shop\nprovider: vagrant\nnodes: {a: {}}",
        "name: shop\nnodes: {a: {}}\nload_balancers: {b: {nodes: [a], client_timeout: 5}}",
    ],
)
def test_invalid_topologies_fail(text: str) -> None:
    assert not VALIDATOR.is_valid(read(text)[0].plain)


def test_every_field_is_described() -> None:
    root = schema()
    for model in (root, *root["$defs"].values()):
        assert model["description"]
        for name, field in model["properties"].items():
            assert field["description"], name
            assert field["title"] == name


def test_defaults_are_as_written_in_the_file() -> None:
    assert schema()["$defs"]["Vrrp"]["properties"]["advert_interval"]["default"] == "100ms"


@pytest.mark.parametrize(
    ("milliseconds", "text"),
    [(0, "0ms"), (250, "250ms"), (1500, "1500ms"), (90_000, "90s"), (7_200_000, "2h"), (1_209_600_000, "14d")],
)
def test_default_durations_use_the_largest_whole_unit(milliseconds: int, text: str) -> None:
    assert duration_in_largest_unit(milliseconds) == text
