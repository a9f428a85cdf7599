"""The templates of `cluster init` are valid, and `full` has every field."""

from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.render.load import load, parse
from cluster_cli.topology import schema, templates
from tests.paths import ROOT


def test_the_names_of_the_templates() -> None:
    assert templates.names() == ["full", "lab", "web"]


@pytest.mark.parametrize("template", templates.names())
def test_templates_are_valid(template: str, tmp_path: Path) -> None:
    path = tmp_path / "topology.yml"
    path.write_text(templates.text(template, "my-shop"))
    assert load(path).name == "my-shop"
    assert path.read_text().splitlines()[0] == schema.HEADER
    assert not {"{name}", "{net}"} & set(path.read_text().split())


def test_the_lab_template_matches_the_lab_of_the_checkout() -> None:
    lab = load(ROOT / "inventories" / "lab" / "topology.yml")
    made = parse(templates.text("lab", "lab"))
    assert list(made.nodes) == list(lab.nodes)
    assert (made.time, made.web) == (lab.time, lab.web)
    assert made.load_balancers["edge"].backends == lab.load_balancers["edge"].backends


def test_two_labs_have_two_networks() -> None:
    assert parse(templates.text("lab", "one")).network != parse(templates.text("lab", "two")).network


EXAMPLES = sorted((ROOT / "inventories").glob("*/topology.yml"))


@pytest.mark.parametrize(
    "example", [*templates.names(), *EXAMPLES], ids=lambda each: getattr(each, "parent", each)
)
def test_nothing_outside_the_cluster_is_contacted(example: str | Path) -> None:
    """Public servers and placeholders such as example.com are only in comments."""
    made = load(example) if isinstance(example, Path) else parse(templates.text(example, "shop"))
    assert not (made.time and made.time.upstream)
    assert "example." not in made.model_dump_json()


def test_full_has_every_field() -> None:
    text = templates.text("full", "shop")
    whole = schema.schema()
    fields = {name for model in (whole, *whole["$defs"].values()) for name in model["properties"]}
    assert {name for name in fields if f"{name}:" not in text} == set()


@pytest.mark.parametrize(
    ("template", "name", "what"),
    [("lba", "shop", 'there is no template "lba"'), ("lab", "My Shop", '"My Shop" is not a valid name')],
)
def test_unknown_templates_are_refused(template: str, name: str, what: str) -> None:
    with pytest.raises(ClusterError, match=what):
        templates.text(template, name)
