"""Stream the output of commands on several nodes."""

import subprocess
import threading
from collections.abc import Iterator, Sequence
from queue import Queue

from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh


def stream_lines(hosts: Sequence[Host], command: str) -> Iterator[tuple[str, str]]:
    """Run a command on all hosts. Yield its output as (node, line) until all commands exit or the caller stops."""
    queue: Queue[tuple[str, str] | None] = Queue()
    commands = [[*ssh.argv(host), ssh.as_root(host, command)] for host in hosts]
    processes = [
        subprocess.Popen(argv, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, errors="replace")
        for argv in commands
    ]
    for host, process in zip(hosts, processes, strict=True):
        threading.Thread(target=enqueue_output, args=(host.name, process, queue), daemon=True).start()
    try:
        running = len(processes)
        while running:
            line = queue.get()
            running -= line is None
            if line is not None:
                yield line
    finally:
        for process in processes:
            process.terminate()


def enqueue_output(name: str, process: "subprocess.Popen[str]", queue: "Queue[tuple[str, str] | None]") -> None:
    """Put each output line of a process into the queue. When the output ends, put None into the queue."""
    for line in process.stdout or ():
        queue.put((name, line.rstrip("\n")))
    queue.put(None)
