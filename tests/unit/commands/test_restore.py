"""Options of `cluster restore` that do not go together."""

import pytest
from click.testing import CliRunner

from cluster_cli.commands.main import Session, cluster


@pytest.mark.parametrize("option", ["--undo", "--delete-previous", "--discard"])
def test_an_option_that_has_no_dry_run_refuses_it(option: str) -> None:
    done = CliRunner().invoke(cluster, ["restore", "main", option, "--dry-run", "--yes"], obj=Session())
    assert done.exit_code == 2
    assert "--dry-run cannot be used" in done.output
