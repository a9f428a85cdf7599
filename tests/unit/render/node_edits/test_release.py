"""After a release upgrade, the new Debian release is written once, to `lab.release`, and not for each node."""

import pytest

from cluster_cli.render.load import parse
from cluster_cli.render.node_edits.release import set_release

TEXT = """\
name: shop
provider: podman
{lab}nodes:
  a: {{release: trixie}}
  b: {{release: trixie, weight: 2}}
  c: {{}}
"""


@pytest.mark.parametrize(
    ("lab", "expected"),
    [
        ("", "lab: {release: trixie}\n"),
        ("lab: {release: bookworm} # Debian\n", "lab: {release: trixie} # Debian\n"),
        ("lab: {}\n", "lab: {release: trixie}\n"),
    ],
)
def test_nodes_need_no_release_of_their_own(lab: str, expected: str) -> None:
    text = set_release(TEXT.format(lab=lab), "trixie", [("c", "bookworm")], ["a", "b"])
    assert f"podman\n{expected}nodes:\n  a: {{}}\n  b: {{weight: 2}}\n  c: {{release: bookworm}}\n" in text
    nodes = parse(text).nodes
    assert [node.release for node in nodes.values()] == [None, None, "bookworm"]
