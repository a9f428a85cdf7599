"""If the cluster argument is misplaced on the command line, the error suggests the correct command."""

import pytest

from cluster_cli.commands.corrected_line import corrected_line, is_cluster
from cluster_cli.commands.main import cluster


@pytest.mark.parametrize(
    ("typed", "meant"),
    [
        ("-C shop status", "cluster status -C shop"),
        ("--debug -C shop up --only web", "cluster --debug up -C shop --only web"),
        ("db -C shop fence main", "cluster db fence -C shop main"),
        ("shop status -o json", "cluster status -C shop -o json"),
        ("backups shop", "cluster backups -C shop"),
        ("switchover main shop --to db2", "cluster switchover -C shop main --to db2"),
        ("db shop fence main", "cluster db fence -C shop main"),
        ("secrets shop", "cluster secrets -C shop"),
        ("secrets show shop", "cluster secrets show -C shop NAME"),
        ("ssh shop", "cluster ssh -C shop NODE"),
        ("ssh shop web1 -- uptime", "cluster ssh -C shop web1 -- uptime"),
        ("restore -y shop --to cluster", "cluster restore -C shop -y --to cluster"),
    ],
)
def test_the_option_follows_the_command(typed: str, meant: str) -> None:
    assert corrected_line(cluster, typed.split(), {"shop"}.__contains__) == meant


@pytest.mark.parametrize(
    "typed",
    [
        "status shop --nope",  # `status` accepts the cluster as an argument
        "status -C shop",
        "secrets -C shop list",  # this command group accepts -C
        "backups main -C shop",
        "restore main --into shop",  # the value of another option
        "exec -n web1 -- shop",
        "switchover main",
        "nonsense shop",
        "db shop",
        "init shop",
        "-C",
        "",
    ],
)
def test_other_errors_get_no_suggestion(typed: str) -> None:
    assert corrected_line(cluster, typed.split(), {"shop"}.__contains__) is None


def test_a_cluster_is_a_directory_or_a_topology_file(tmp_path_factory: pytest.TempPathFactory) -> None:
    folder = tmp_path_factory.mktemp("shop")
    assert not is_cluster(str(folder))
    (folder / "topology.yml").write_text("name: shop\n")
    assert is_cluster(str(folder))
    assert is_cluster(str(folder / "topology.yml"))
    assert not is_cluster("x" * 5000)
