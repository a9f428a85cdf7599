"""Compare topologies with their expected errors, inventories and status pages.

To add a case, add a .yml file, run `UPDATE_GOLDEN=1 pytest tests/golden`, and review the files that it writes.
"""

import os
import shutil
from contextlib import suppress
from functools import cache
from pathlib import Path

import pytest

from cluster_cli.contract.service import Rule
from cluster_cli.render.hosts import render
from cluster_cli.render.inventory_file import build_document
from cluster_cli.render.load import TopologyError, load, parse
from cluster_cli.render.rules import RULES
from cluster_cli.topology.model import Topology
from cluster_cli.topology.shorthand import read_expanded
from cluster_cli.topology.syntax import UnreadableError
from cluster_cli.topology.validation import valid_parts
from tests.connections import ACCESS
from tests.golden import compact

HERE = Path(__file__).parent
PROBLEMS = HERE / "problems"
INVENTORIES = HERE / "inventories"
EXPECTED = HERE / "expected"  # a directory for each topology in INVENTORIES
UPDATE = bool(os.environ.get("UPDATE_GOLDEN"))


def case_names(folder: Path) -> list[str]:
    return sorted(path.stem for path in folder.glob("*.yml"))


def compare(expected: Path, actual: str) -> None:
    if UPDATE:
        expected.write_text(actual, encoding="utf-8")
    assert expected.is_file(), f"{expected.name} is missing; UPDATE_GOLDEN=1 writes it"
    assert actual == expected.read_text(encoding="utf-8")


def test_every_expected_output_has_a_case() -> None:
    assert len(case_names(PROBLEMS)) >= 45
    assert len(case_names(INVENTORIES)) >= 8
    assert sorted(path.stem for path in PROBLEMS.glob("*.txt")) == case_names(PROBLEMS)
    assert sorted(path.name for path in EXPECTED.iterdir()) == case_names(INVENTORIES)


@pytest.mark.parametrize("case", case_names(PROBLEMS))
def test_an_invalid_topology_gives_the_expected_errors(case: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(PROBLEMS)
    with pytest.raises(TopologyError) as raised:
        load(Path(f"{case}.yml"))
    compare(PROBLEMS / f"{case}.txt", f"{raised.value}\n")


@pytest.mark.parametrize("case", case_names(INVENTORIES))
def test_a_topology_gives_the_expected_inventory(case: str) -> None:
    topology = parse((INVENTORIES / f"{case}.yml").read_text(encoding="utf-8"))
    inventory = build_document(render(topology, ACCESS))["all"]
    hosts = {name: {**inventory["vars"], **host_vars} for name, host_vars in inventory["hosts"].items()}
    pages = {name: host.pop("prometheus_page", None) for name, host in hosts.items()}
    for host in hosts.values():
        del host["base_removable_units"]  # the same in every topology
        for rule in (rule for group in host.get("prometheus_groups", ()) for rule in group["rules"]):
            for part in ("meaning", "check", "action", "runbook"):  # test_runbooks.py covers these
                rule.get("annotations", {}).pop(part, None)
    files = compact.format_files({name: group["hosts"] for name, group in inventory["children"].items()}, hosts)
    if page := next(filter(None, pages.values()), None):
        files["status-page.html"] = page
    folder = EXPECTED / case
    if UPDATE:
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
    for name, text in files.items():
        compare(folder / name, text)
    assert {path.name for path in folder.iterdir()} == set(files)


@pytest.mark.parametrize("rule", RULES, ids=lambda rule: rule.__name__)
def test_every_rule_has_a_case(rule: Rule) -> None:
    assert any(topology and list(rule(topology)) for topology in valid_parts_of_cases()), "add one to problems/"


@cache
def valid_parts_of_cases() -> list[Topology | None]:
    """Return the valid part of each invalid topology that is valid YAML."""
    topologies = []
    for case in case_names(PROBLEMS):
        with suppress(UnreadableError):
            tree, _ = read_expanded((PROBLEMS / f"{case}.yml").read_text(encoding="utf-8"))
            topologies.append(valid_parts(tree.plain).topology if isinstance(tree.plain, dict) else None)
    return topologies
