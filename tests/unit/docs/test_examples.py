"""Every YAML example in the documentation is valid."""

from pathlib import Path

import pytest

from tests.paths import ROOT
from tests.unit.docs.examples import Example, examples_in, examples_of
from tests.unit.docs.pages import ALL_PAGES, DOCS
from tests.unit.docs.test_add_a_role import FILE_AND_CODE, PAGE
from tests.unit.docs.topologies import BASES, DEFAULT, base_names, is_whole
from tests.unit.docs.validators import validator_of

# test_add_a_role.py writes these files into a copy of the checkout, and checks them there.
APPLIED = {code for _, _, code in FILE_AND_CODE.findall(PAGE.read_text())}
EXAMPLES = [example for page in ALL_PAGES for example in examples_of(page) if example.text not in APPLIED]


@pytest.mark.parametrize("example", EXAMPLES, ids=str)
def test_the_example_is_valid(example: Example, tmp_path: Path) -> None:
    validator_of(example)(example, tmp_path)


@pytest.mark.parametrize(
    ("page", "right", "wrong", "message"),
    [
        ("docs/how-to/caches.md", "memory: 256m", "memroy: 256m", "memroy"),
        ("docs/how-to/lvs.md", "backend: names", "backend: dns", "there is no backend"),
        ("docs/how-to/slurm.md", "state: state", "state: gone", "gone"),
        ("docs/how-to/firewall.md", "nodes: [app1, app2]", "nodes: [app1, app9]", "there is no node"),
        ("docs/how-to/fleets.md", "lb1: {address: 10.1.0.11}", "lb1: {address: 10.1.0.21}", "10.1.0.21"),
        ("docs/how-to/fleets.md", "wait: 5m", "wait: soon", "wait"),
        ("docs/how-to/monitoring.md", "expr: shop", "query: shop", "expr"),
        ("docs/how-to/backups.md", "\nbackup:\n", "\nbackups:\n", "nothing validates"),
        ("roles/etcd/README.md", "etcd_accounts:", "etcd_acounts:", "etcd_acounts"),
        ("roles/haproxy/README.md", "balance: leastconn", "balanse: leastconn", "balanse"),
        ("roles/haproxy/README.md", "become: true", "becom: true", "becom"),
    ],
)
def test_a_mistake_is_found(page: str, right: str, wrong: str, message: str, tmp_path: Path) -> None:
    path = ROOT / page
    changed = examples_in(path, path.read_text().replace(right, wrong))
    example = next(example for example in changed if example not in examples_of(path))
    with pytest.raises(Exception, match=message):
        validator_of(example)(example, tmp_path)


def test_indented_blocks_are_found() -> None:
    text = "# Title\n\n## A step\n\n1. Add:\n\n   ```yml\n   a: 1\n   ```\n"
    assert list(examples_in(DOCS, text)) == [Example(DOCS, "a-step", "a: 1\n")]


def test_every_base_is_used() -> None:
    used = {name for example in EXAMPLES if not is_whole(example) for name in base_names(example)}
    assert BASES.keys() - used == {DEFAULT}
