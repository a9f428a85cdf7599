"""A run that is one step of a longer command shows what it is waiting for, and little else."""

import io

from cluster_cli.base.events import RunStarted, StageStarted, Step
from cluster_cli.commands.show.progress.board import Board
from cluster_cli.commands.show.progress.waits import Waits


def test_only_a_long_wait_is_shown() -> None:
    stream, clock = io.StringIO(), [0.0]
    waits = Waits(Board({}, {}), stream, lambda: clock[0])
    waits(RunStarted("run", "shop", "verify", ("wait",), ("fs1",)))
    waits(StageStarted("wait", "Wait"))
    waits(Step("wait", "24 files left", "fs1"))
    waits.write_heartbeat()
    assert not stream.getvalue()
    clock[0] = 60
    waits.write_heartbeat()
    assert stream.getvalue().strip() == "wait  still running: fs1: 24 files left"
