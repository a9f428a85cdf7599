"""Suggested commands act on the cluster that the user named."""

from pathlib import Path

import pytest

from cluster_cli.commands.suggestions import add_cluster_option


@pytest.mark.parametrize(
    ("hint", "added"),
    [
        ("make it reachable: cluster up --only database", " (add -C '/srv/my shop')"),
        ("fix it, then: cluster up '/srv/my shop' --only web", ""),
        ("create one: cluster init shop", ""),
        ("use another node", ""),
    ],
)
def test_a_suggested_command_names_the_cluster(hint: str, added: str) -> None:
    assert add_cluster_option(hint, "/srv/my shop") == hint + added
    assert add_cluster_option(hint, "") == hint


def test_other_forms_of_the_path_are_recognized(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    assert (
        add_cluster_option("see: cluster status shop", f"{tmp_path}/shop/topology.yml")
        == "see: cluster status shop"
    )
