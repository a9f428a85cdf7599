"""Change a load balancer while it is under load: reload it, or drain a server for a few seconds."""

from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from time import sleep

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.haproxy import drained_servers, haproxy_servers
from cluster_cli.base.outcome import Outcome
from cluster_cli.contract.host import Host
from cluster_cli.control.database.live import ADMIN_SOCKET, send_to_haproxy
from cluster_cli.nodes import ssh
from cluster_cli.operations.bench.servers import Counts, total_requests
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.load_balancers import LVS_UNIT

WARM_UP_SECONDS = 1.0  # how long the load runs before the change
# Runs a command in the background on the node. This is used to end a drain, so that the drained server gets
# clients again even if this machine fails.
RUN_DETACHED = "systemd-run --quiet --collect sh -c {command}"


@dataclass(frozen=True)
class Balancer:
    """A running load balancer. `backends` has only the backends of the measured frontend."""

    hosts: Sequence[Host]
    engine: str
    backends: dict[str, Backend]

    @classmethod
    def from_workspace(cls, workspace: Workspace, name: str, backends: Sequence[str]) -> "Balancer":
        """Return the load balancer with this name in the topology."""
        config = workspace.topology.load_balancers[name]
        hosts = [workspace.host(node) for node in config.nodes]
        return cls(hosts, config.engine, {backend: config.backends[backend] for backend in backends})

    def counts(self) -> Counts:
        """Return how many requests each server got. The result is empty unless the engine is haproxy."""
        return (
            total_requests(send_to_haproxy(self.hosts, "show stat").values()) if self.engine == "haproxy" else {}
        )

    def reload(self) -> None:
        """Reload the configuration on all nodes. Raises ClusterError if that fails."""
        self._on_all(f"systemctl reload {LVS_UNIT if self.engine == 'lvs' else self.engine}")

    def drain(self, server: str, seconds: float) -> None:
        """Stop sending new clients to `server` ("BACKEND/SERVER"), and resume after `seconds`.

        Raises ClusterError on failure.
        """
        undrain = f"sleep {seconds:g}; echo set server {server} state ready | {ADMIN_SOCKET}"
        schedule_undrain = RUN_DETACHED.format(command=ssh.shell_quote(undrain))
        drain = f'answer=$(echo set server {server} state drain | {ADMIN_SOCKET}); test -z "$answer" || '
        self._on_all(f'{schedule_undrain} && {drain}{{ echo "$answer" >&2; exit 1; }}')
        sleep(seconds)

    def _on_all(self, command: str) -> None:
        for reply in ssh.on_all(self.hosts, lambda host: ssh.run(host, command)).values():
            if reply.rc:
                reason = reply.err.strip().rpartition("\n")[2]
                message = "the load balancer could not be changed"
                raise ClusterError(message, where=reply.node, why=reason, hint="see: cluster status")

    def drainable_server(self, request_counts: Counts) -> str:
        """Return a server that can be drained, or "" if there is none.

        A server can be drained only if another server of the same backend is up and can take over. The result has
        the format "BACKEND/SERVER". `request_counts` has the number of requests that each server got under load.
        """
        replies = [Outcome(0, text, "") for text in send_to_haproxy(self.hosts, "show stat").values()]
        drained = {key for reply in replies for key in drained_servers(reply)}
        for name, backend in self.backends.items():
            up = [
                server
                for server in backend.server_names
                if request_counts.get((name, server))
                and (name, server) not in drained
                and all(haproxy_servers(reply).get(name, {}).get(server) for reply in replies)
            ]
            if len(up) > 1:
                return f"{name}/{up[-1]}"
        return ""


@contextmanager
def in_background(action: Callable[[], None]) -> Iterator[None]:
    """Run `action` in a thread shortly after the `with` block starts.

    At the end of the block, wait for the action, and raise its exception if it failed.
    """

    def run_after_delay() -> None:
        sleep(WARM_UP_SECONDS)
        action()

    with ThreadPoolExecutor(1) as pool:
        future = pool.submit(run_after_delay)
        yield
        future.result()
