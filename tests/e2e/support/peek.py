"""Fast commands in lab nodes. They avoid `podman exec`, because each call of it costs 0.1 s of processor time.

These commands have more privileges than the node's own processes, so do not use them to test the node's limits.
"""

import subprocess
from dataclasses import dataclass, field
from pathlib import Path

from cluster_cli.lab.lab import Lab

ENVIRONMENT = ("env", "-i", "HOME=/root", "LANG=C.UTF-8", "PATH=/usr/sbin:/usr/bin:/sbin:/bin")
AWAY = 125  # exit code for a node that is down, as with `podman exec`


@dataclass
class Peek:
    """Runs commands in nodes of a lab with nsenter(1), as root of this machine."""

    lab: Lab
    _known: dict[str, tuple[str, str]] = field(
        default_factory=dict
    )  # node -> (pid of its init, id of its container)

    def run(self, node: str, words: list[str], timeout: float = 10) -> "subprocess.CompletedProcess[str]":
        """Run a command in a node. The exit code is 125 if the node is down, and 124 after a timeout."""
        if not self._is_up(node) and not self._learn(node):
            return subprocess.CompletedProcess(words, AWAY, "", "the node is not up")
        enter = [
            *self.lab.engine.sudo,
            "nsenter",
            "--target",
            self._known[node][0],
            "--all",
            "--",
            *ENVIRONMENT,
            *words,
        ]
        try:
            return subprocess.run(
                enter,
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                errors="replace",
                check=False,
                timeout=timeout,
            )
        except subprocess.TimeoutExpired:
            return subprocess.CompletedProcess(words, 124, "", f"no answer within {timeout:g} s")

    def _is_up(self, node: str) -> bool:
        """Return whether the cached process id still belongs to the container. The id might have been reused."""
        pid, container = self._known.get(node, ("", ""))
        try:
            return bool(pid) and container in Path(f"/proc/{pid}/cgroup").read_text()
        except OSError:
            return False

    def _learn(self, node: str) -> bool:
        ask = self.lab.engine.argv("inspect", "--format", "{{.State.Pid}} {{.Id}}", f"{self.lab.name}-{node}")
        output = subprocess.run(ask, capture_output=True, text=True, check=False, timeout=30).stdout.split()
        self._known[node] = (output[0], output[1]) if len(output) == 2 and output[0] != "0" else ("", "")
        return self._is_up(node)
