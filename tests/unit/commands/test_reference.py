"""The generated reference pages are up to date, and their examples work."""

from pathlib import Path

import pytest

from cluster_cli.commands.reference import (
    EXAMPLES,
    FLOW_PAGE,
    PAGES,
    REFERENCE_FOLDER,
    template_section,
    topology_page,
    with_all_stages,
    write_pages,
)
from cluster_cli.render.load import parse
from cluster_cli.topology.schema import schema


@pytest.mark.parametrize("page", PAGES)
def test_pages_are_up_to_date(page: str) -> None:
    assert (REFERENCE_FOLDER / page).read_text(encoding="utf-8") == PAGES[page](), (
        "run: python -m cluster_cli.commands.reference"
    )


def test_all_pages_are_written(tmp_path: Path) -> None:
    write_pages(tmp_path / "new")
    assert {path.name for path in (tmp_path / "new").iterdir()} == set(PAGES)


def test_every_section_has_an_example() -> None:
    assert [name for name in schema()["properties"] if name not in EXAMPLES and not template_section(name)] == []


def test_a_new_stage_gets_a_row() -> None:
    page = FLOW_PAGE.read_text(encoding="utf-8")
    assert with_all_stages(page) == page
    (row,) = (line for line in page.splitlines(keepends=True) if line.startswith("| `caches` |"))
    assert with_all_stages(page.replace(row, "")) == page.replace(row, "| `caches` | Run caches |\n")


def test_a_section_of_the_template_is_an_example() -> None:
    assert template_section("audit").startswith("audit:\n  collectors: [web2]")
    assert template_section("cache") == ""


def test_the_examples_are_one_valid_topology() -> None:
    text = "\n".join(example for name, example in EXAMPLES.items() if name not in ("lab", "extends"))
    assert parse(text).name == "shop"
    assert parse(f"name: shop\nprovider: podman\nnodes: {{a: {{}}}}\n{EXAMPLES['lab']}\n").lab.image


def test_every_field_is_on_the_page() -> None:
    page, root_schema = topology_page(), schema()
    nested = {"load_balancers", "virtual_ips", "frontends", "backends"}  # appear as part of longer paths
    for model in (root_schema, *root_schema["$defs"].values()):
        for name in model["properties"]:
            assert (
                f"{name}`" in page
                or f"{name}[" in page
                or f".{name}." in page
                or f"`{name}." in page
                or name in nested | set(EXAMPLES)
            )
