"""Running a command raises an error if the command fails."""

import pytest

from cluster_node.base.commands import run
from cluster_node.base.errors import RefusedError


def test_the_error_contains_the_name_and_the_stderr_of_the_program() -> None:
    assert run("cat", stdin="text") == "text"
    with pytest.raises(RefusedError, match="^sh failed: no space$"):
        run("sh", "-c", "echo no space >&2; exit 3")
