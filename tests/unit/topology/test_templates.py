"""The templates of `cluster init` are valid, and the template `full` has every field."""

from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.contract.stores import Unsaved
from cluster_cli.render.load import load, parse
from cluster_cli.render.stores import declared_stores, unsaved_stores
from cluster_cli.topology import schema, templates
from tests.paths import ROOT


def test_the_templates_are_listed() -> None:
    assert templates.template_names() == [
        "ceph",
        "drbd",
        "full",
        "hadoop",
        "kubernetes",
        "lab",
        "log-search",
        "lvs",
        "opentofu",
        "pacemaker",
        "san",
        "slurm",
        "spark",
        "web",
        "zabbix",
    ]


@pytest.mark.parametrize("template", templates.template_names())
def test_templates_are_valid(template: str, tmp_path: Path) -> None:
    path = tmp_path / "topology.yml"
    path.write_text(templates.render_template(template, "my-shop"))
    templates.copy_template_files(template, tmp_path)
    assert load(path).name == "my-shop"
    assert path.read_text().splitlines()[0] == schema.HEADER
    assert not {"{name}", "{net}"} & set(path.read_text().split())


@pytest.mark.parametrize("template", templates.template_names())
def test_a_template_backs_up_all_data_that_can_have_a_backup(template: str) -> None:
    topology = parse(templates.render_template(template, "shop"))
    never = {store.name for store in declared_stores(topology) if isinstance(store, Unsaved)}
    assert {store.name for store in unsaved_stores(topology)} == never


def test_the_lab_template_matches_the_lab_of_the_checkout() -> None:
    lab = load(ROOT / "inventories" / "lab" / "topology.yml")
    parsed = parse(templates.render_template("lab", "lab"))
    assert list(parsed.nodes) == list(lab.nodes)
    assert (parsed.time, parsed.web) == (lab.time, lab.web)
    assert parsed.load_balancers["edge"].backends == lab.load_balancers["edge"].backends


def test_different_labs_get_different_networks() -> None:
    assert (
        parse(templates.render_template("lab", "one")).network
        != parse(templates.render_template("lab", "two")).network
    )


EXAMPLES = sorted((ROOT / "inventories").glob("*/topology.yml"))


@pytest.mark.parametrize(
    "example", [*templates.template_names(), *EXAMPLES], ids=lambda each: getattr(each, "parent", each)
)
def test_nothing_outside_the_cluster_is_contacted(example: str | Path) -> None:
    """Templates and examples name public time servers, and placeholders like example.com, only in comments."""
    parsed = load(example) if isinstance(example, Path) else parse(templates.render_template(example, "shop"))
    assert not (parsed.time and parsed.time.upstream)
    assert "example." not in parsed.model_dump_json()


def test_full_has_every_field() -> None:
    text = templates.render_template("full", "shop")
    root = schema.schema()
    fields = {name for model in (root, *root["$defs"].values()) for name in model["properties"]}
    assert {name for name in fields if f"{name}:" not in text} == set()


@pytest.mark.parametrize(
    ("template", "name", "what"),
    [("lba", "shop", 'there is no template "lba"'), ("lab", "My Shop", '"My Shop" is not a valid name')],
)
def test_unknown_templates_are_refused(template: str, name: str, what: str) -> None:
    with pytest.raises(ClusterError, match=what):
        templates.render_template(template, name)
