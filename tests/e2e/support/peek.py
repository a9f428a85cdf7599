"""Run commands in lab nodes without `podman exec`, which costs 0.1 s of processor time per call.

These commands have more privileges than the node's own processes, so do not use them to test what a node is
allowed to do.
"""

import subprocess
from dataclasses import dataclass, field
from pathlib import Path

from cluster_cli.providers.containers.lab import Lab

ENVIRONMENT = ("env", "-i", "HOME=/root", "LANG=C.UTF-8", "PATH=/usr/sbin:/usr/bin:/sbin:/bin")
NODE_DOWN = 125  # exit code for a node that is down, as with `podman exec`


@dataclass
class NodeExecutor:
    """Runs commands in nodes of a lab with nsenter(1), as root of this machine."""

    lab: Lab
    _containers: dict[str, tuple[str, str]] = field(
        default_factory=dict
    )  # node -> (pid of its init, id of its container)

    def run(self, node: str, argv: list[str], timeout: float = 10) -> "subprocess.CompletedProcess[str]":
        """Run a command in a node. The exit code is 125 if the node is down, and 124 after a timeout."""
        if not self._is_up(node) and not self._inspect(node):
            return subprocess.CompletedProcess(argv, NODE_DOWN, "", "the node is not up")
        command = [
            *self.lab.engine.sudo,
            "nsenter",
            "--target",
            self._containers[node][0],
            "--all",
            "--",
            *ENVIRONMENT,
            *argv,
        ]
        try:
            return subprocess.run(
                command,
                stdin=subprocess.DEVNULL,
                capture_output=True,
                text=True,
                errors="replace",
                check=False,
                timeout=timeout,
            )
        except subprocess.TimeoutExpired:
            return subprocess.CompletedProcess(argv, 124, "", f"no response within {timeout:g} s")

    def _is_up(self, node: str) -> bool:
        """Return whether the cached process id still belongs to the container. The id might have been reused."""
        pid, container = self._containers.get(node, ("", ""))
        try:
            return bool(pid) and container in Path(f"/proc/{pid}/cgroup").read_text()
        except OSError:
            return False

    def _inspect(self, node: str) -> bool:
        argv = self.lab.engine.argv("inspect", "--format", "{{.State.Pid}} {{.Id}}", f"{self.lab.name}-{node}")
        output = subprocess.run(argv, capture_output=True, text=True, check=False, timeout=300).stdout.split()
        self._containers[node] = (output[0], output[1]) if len(output) == 2 and output[0] != "0" else ("", "")
        return self._is_up(node)
