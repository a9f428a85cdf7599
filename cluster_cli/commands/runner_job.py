"""Run one command on a runner. The sandbox starts this module, with the job's payload on standard input."""

import io
import os
import sys
from contextlib import suppress

from cluster_cli.commands.main import main as run_command
from cluster_cli.operations.runners import payload
from cluster_cli.operations.runners.worker import Worker


class Stream(io.RawIOBase):
    """Stands for standard output or standard error of the control machine."""

    def __init__(self, worker: Worker, name: str) -> None:
        self.worker, self.name = worker, name

    def writable(self) -> bool:
        return True

    def isatty(self) -> bool:
        return self.name in self.worker.job.command.terminals

    def fileno(self) -> int:
        return 1 if self.name == "stdout" else 2

    def write(self, data: bytes) -> int:  # type: ignore[override]
        self.worker.send("output", stream=self.name, text=bytes(data).decode(errors="replace"))
        return len(data)


def main() -> None:
    """Unpack the job, run its command, and report the exit code."""
    job = payload.decode(sys.stdin.buffer.read())
    with suppress(OSError):  # Receptor would keep the payload until the control machine has seen the job's end
        os.truncate("/proc/self/fd/0", 0)
    os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
    worker = Worker(job, os.dup(1))
    for name in ("stdout", "stderr"):
        stream = io.TextIOWrapper(Stream(worker, name), "utf-8", "backslashreplace", write_through=True)
        setattr(sys, name, stream)
    worker.start()
    with suppress(KeyboardInterrupt):  # the command has not started yet
        worker.wait_for_locks()
        try:
            run_command(list(job.command.arguments), worker.caller)
        except SystemExit as end:
            worker.code = int(end.code or 0)
    worker.finish()


if __name__ == "__main__":
    main()
