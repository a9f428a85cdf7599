"""A load generator runs in a private directory, locally or on a node, and exits with its parent command."""

import json
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.contract.host import Host
from cluster_cli.nodes.sent_programs import LOADER
from cluster_cli.operations.bench import generator

NODE = Host("db1", "127.0.0.1", (), {})


@pytest.fixture(autouse=True)
def without_ssh(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(generator, "remote_command", lambda _: [sys.executable, "-I", "-c", LOADER])


@pytest.mark.parametrize("host", [None, NODE], ids=["here", "node"])
def test_files_are_private_and_removed(host: Host | None) -> None:
    args = ["sh", "-c", "cat password; pwd; stat -c %a ."]
    password, folder, mode = generator.run_generator(args, {"password": "x\n"}, host, seconds=5).split()
    assert (password, mode) == ("x", "700")
    assert not Path(folder).exists()


@pytest.mark.parametrize(("host", "hint"), [(None, "sudo apt-get install"), (NODE, "cluster exec -n db1")])
def test_the_error_for_a_missing_program_says_how_to_install_it(host: Host | None, hint: str) -> None:
    with pytest.raises(ClusterError, match="wrk9 is not installed") as caught:
        generator.run_generator(["wrk9"], {}, host, seconds=5)
    assert caught.value.hint.startswith(hint)
    assert caught.value.code == Exit.USAGE


def test_a_failure_shows_the_last_line_of_stderr() -> None:
    with pytest.raises(ClusterError, match="sh failed") as caught:
        generator.run_generator(["sh", "-c", "echo first >&2; echo no route >&2; exit 1"], {}, None, seconds=5)
    assert caught.value.why == "no route"


def test_a_generator_exits_with_the_command_that_started_it() -> None:
    """The generator stops when its stdin is closed.

    This also works if the command that started the generator is killed, because the kernel then closes the pipe.
    """
    request = json.dumps({"files": {}, "words": ["sleep", "60"]})
    process = subprocess.run(
        generator.LOCAL_COMMAND, input=f"{request}\n", capture_output=True, text=True, timeout=50, check=True
    )
    assert json.loads(process.stdout) == [-signal.SIGKILL, "", ""]
