"""An edit of a topology file leaves all unrelated text unchanged."""

import difflib
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.render.edit import revoke, swap_with_spare
from cluster_cli.render.load import parse

START = """\
# our shop
name: shop   # the name
network: {subnet: 10.0.0.0/24}

nodes:
  web1: {address: 10.0.0.11}   # rack 1
  'web2': {address: "10.0.0.12"}
"""
ACCESS = """
access: # people
  operators:
    bob: {role: operator} # on Mondays
"""


@pytest.mark.parametrize(
    "text",
    [
        START,
        "\n\n" + START + ACCESS,
        START + ACCESS,
        START + ACCESS + "  revoked: [old-1] # an old one\n",
        START + ACCESS + "  revoked:\n    - old-1 # an old one\n\nweb: {shop: {nodes: [web1]}}\n",
        START + ACCESS + "  revoked:\n  - old-1\n",
        START + "access: {operators: {bob: {role: operator}}}\n",
    ],
    ids=["no section", "blank lines first", "no list", "flow", "block", "other indentation", "all in one line"],
)
def test_a_revocation_adds_its_entries_and_changes_nothing_else(tmp_path: Path, text: str) -> None:
    path = tmp_path / "topology.yml"
    path.write_text(text)
    path.chmod(0o640)
    revoke(path, ["bob-1", "SHA256:" + "a" * 43])
    edited = path.read_text()
    before, after = parse(text).access, parse(edited).access
    assert after.revoked == (*before.revoked, "bob-1", "SHA256:" + "a" * 43)
    assert after.operators == before.operators
    changed = [line for line in difflib.ndiff(text.splitlines(), edited.splitlines()) if line[0] == "-"]
    assert all("revoked" in line or line.startswith("- access: {") for line in changed), changed
    assert path.stat().st_mode & 0o777 == 0o640


def test_an_invalid_revocation_is_not_written(tmp_path: Path) -> None:
    path = tmp_path / "topology.yml"
    path.write_text(START)
    with pytest.raises(ClusterError):
        revoke(path, ["two\nlines"])
    assert path.read_text() == START


def test_a_symbolic_link_is_kept(tmp_path: Path) -> None:
    (tmp_path / "real.yml").write_text(START)
    (tmp_path / "topology.yml").symlink_to("real.yml")
    revoke(tmp_path / "topology.yml", ["bob-1"])
    assert (tmp_path / "topology.yml").is_symlink()
    assert "bob-1" in (tmp_path / "real.yml").read_text()


SHOP = """\
name: shop
provider: podman
network: {subnet: 10.0.0.0/24}
nodes: {db1: {}, db2: {}, db3: {}, db4: {}, rep1: {}, rep2: {}, free1: {}, free2: {}}
databases:
  main:
    nodes: [db1, db2, db3] # the shop's
    spares: [free1, free2]
  orders:
    mode: replication
    nodes:
      - rep1 # the big one
      - db4
      - rep2
    delayed:
      rep2: 1h # against mistakes
    spares: [free2]
"""


def test_a_node_and_a_spare_are_exchanged_in_all_lists(tmp_path: Path) -> None:
    path = tmp_path / "topology.yml"
    path.write_text(SHOP)
    edited = swap_with_spare(path, "rep2", "free2")
    databases = parse(path.read_text()).databases
    assert databases["orders"].nodes == ("rep1", "db4", "free2")
    assert databases["orders"].delayed == {"free2": 3_600_000}
    assert databases["orders"].spares == ("rep2",)
    assert databases["main"].spares == ("free1", "rep2")
    assert "# the big one" in path.read_text()
    assert "# against mistakes" in path.read_text()
    assert [line[0] for line in edited.splitlines()[2:]].count("+") == 4
    swap_with_spare(path, "free2", "rep2")
    assert path.read_text().split() == SHOP.split()  # a comment may move by a space


def test_an_aliased_list_is_changed_once(tmp_path: Path) -> None:
    path = tmp_path / "topology.yml"
    path.write_text(SHOP.replace("[free1, free2]", "&free [free1, free2]").replace("[free2]", "*free"))
    swap_with_spare(path, "db1", "free2")
    databases = parse(path.read_text()).databases
    assert databases["main"].nodes == ("free2", "db2", "db3")
    assert databases["main"].spares == databases["orders"].spares == ("free1", "db1")


def test_an_invalid_exchange_is_not_written(tmp_path: Path) -> None:
    path = tmp_path / "topology.yml"
    path.write_text(SHOP)
    with pytest.raises(ClusterError):
        swap_with_spare(path, "db1", "nobody")
    assert path.read_text() == SHOP


RANGES = """\
x-spares: &spares [free1] # for all databases
name: shop
provider: podman
nodes: {"db[1:5]": {}, free1: {}}
databases:
  main:
    nodes: ["db[1:5]"] # a range
    spares: *spares
"""


def test_a_range_is_split_around_the_node_that_changes(tmp_path: Path) -> None:
    path = tmp_path / "topology.yml"
    path.write_text(RANGES)
    swap_with_spare(path, "db3", "free1")
    after = RANGES.replace("[free1]", "[db3]").replace('["db[1:5]"]', '["db1", db2, free1, db4, db5]')
    assert path.read_text().split() == after.split()  # a comment may move by a space
