"""Prepare the test client of a drill, read back what it has written, and remove that."""

import json
import subprocess
import sys
from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from importlib import import_module
from secrets import token_hex
from typing import Any

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.node_programs import program_files
from cluster_cli.contract.drills import DrillClient
from cluster_cli.contract.host import Host
from cluster_cli.nodes import sent_programs, ssh
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.certificates.cluster_certificates import tls_authority_of
from cluster_cli.security.secrets.store import Secrets

Settings = dict[str, Any]
Found = dict[str, set[int] | None]  # the entries on each node; None if they cannot be read
RUNNER = "drill.clients"
STEP_SECONDS = 600


@dataclass
class ClientControl:
    """Does the work around a test client with the client's own program.

    A service that needs more names a subclass in `DrillClient.control`.

    Attributes:
        host: The node that runs the clients that declare no nodes; None for this machine.
        mark: A random text that keeps the entries of different drills apart.
        on_twin: Whether the cluster is thrown away afterwards. No timer then removes the entries.
    """

    workspace: Workspace
    client: DrillClient
    host: Host | None = None
    mark: str = field(default_factory=lambda: token_hex(4))
    on_twin: bool = False

    def settings(self) -> Settings:
        """Return the settings for the client's program, with the secrets and the root certificate."""
        workspace, client = self.workspace, self.client
        settings = {"name": client.name, "program": client.program, "mark": self.mark, **client.settings}
        if workspace.inventory.group("certificates"):
            settings["root_certificate"] = tls_authority_of(workspace).root_certificate()
        for key, name in client.secrets.items():
            settings[key] = Secrets.open(workspace.paths.secrets, workspace.topology.name).get(name)
        return settings

    def prepare(self) -> Settings:
        """Create what the client needs in the service, and return the client's settings."""
        return self.settings()

    @contextmanager
    def watching(self) -> Iterator[list[str]]:
        """Watch the service while the client runs. Afterwards, the list has the reasons why the drill fails."""
        yield []

    def read(self, numbers: Collection[int]) -> Found:
        """Return which of these entries each copy of the data has."""

        def read_on(host: Host | None) -> set[int] | None:
            result = self.run_step("read", host, numbers)
            return None if result.returncode else set(json.loads(result.stdout))

        if hosts := [self.workspace.host(node) for node in self.client.copies]:
            return ssh.on_all(hosts, read_on)
        return {"the service": next((found for found in map(read_on, self.places()) if found is not None), None)}

    def remove(self, numbers: Collection[int] = ()) -> None:
        """Remove the entries. It is safe to repeat this. Raises ClusterError if none of the client's nodes can."""
        for host in self.places():
            if not (result := self.run_step("remove", host, numbers)).returncode:
                return
        raise ClusterError(
            f"the test entries of {self.client.name} were not removed",
            why=result.stderr.strip().rpartition("\n")[2],
            hint="see `cluster status`; the next drill of this service will remove them",
        )

    def places(self) -> Sequence[Host | None]:
        """Return the nodes on which the client's program can run. None stands for this machine."""
        return [self.workspace.host(node) for node in self.client.nodes] or [self.host]

    def run_step(self, step: str, host: Host | None, numbers: Collection[int]) -> subprocess.CompletedProcess[str]:
        """Run a step of `cluster_node.drill.clients` on a node, or on this machine if `host` is None."""
        command = runner_command(host, as_root=bool(self.client.nodes))
        text = runner_input(host, [self.settings()], step=step, numbers=sorted(numbers))
        try:
            return subprocess.run(
                command, input=text, capture_output=True, errors="replace", timeout=STEP_SECONDS, check=False
            )
        except subprocess.TimeoutExpired:
            return subprocess.CompletedProcess(command, 1, "", f"no answer within {STEP_SECONDS} s")


def control_of(workspace: Workspace, client: DrillClient, host: Host | None = None) -> ClientControl:
    """Return the control of a test client."""
    module = import_module(f"cluster_cli.control.{client.control}") if client.control else None
    return (module.DrillControl if module else ClientControl)(workspace, client, host)


def runner_command(host: Host | None, *, as_root: bool) -> list[str]:
    """Return the command that runs test clients on a node, or on this machine if `host` is None."""
    local = [sys.executable, "-m", f"cluster_node.{RUNNER}"]
    return sent_programs.remote_command(host, as_root=as_root) if host else local


def runner_input(host: Host | None, clients: Sequence[Settings], **request: object) -> str:
    """Return the input for `runner_command`. Secrets travel only this way."""
    text = json.dumps({"clients": [client | {"node": host.name if host else ""} for client in clients], **request})
    if not host:
        return f"{text}\n"
    programs = (*(client["program"] for client in clients), RUNNER)  # the last one provides `__main__.py`
    files = {name: source for program in programs for name, source in program_files(program).items()}
    return f"{json.dumps(files)}\n{text}\n"
