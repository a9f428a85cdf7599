"""Options of `cluster restore` that cannot be combined."""

import pytest
from click.testing import CliRunner

from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session


@pytest.mark.parametrize("option", ["--undo", "--delete-previous", "--discard"])
def test_dry_run_is_refused_with_options_that_do_not_support_it(option: str) -> None:
    result = CliRunner().invoke(cluster, ["restore", "main", option, "--dry-run", "--yes"], obj=Session())
    assert result.exit_code == 2
    assert "--dry-run cannot be used" in result.output
