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
from cluster_cli.databases.live import ADMIN_SOCKET, ask_haproxy
from cluster_cli.nodes import ssh
from cluster_cli.operations.bench.servers import Counts, counts
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.backends import Backend

BEFORE_SECONDS = 1.0  # how long the load runs before the change
# Runs a command in the background on the node, so that the server is undrained even if this machine fails.
LATER = "systemd-run --quiet --collect sh -c {command}"


@dataclass(frozen=True)
class Balancer:
    """A running load balancer. `backends` has only the backends of the measured frontend."""

    hosts: Sequence[Host]
    engine: str
    backends: dict[str, Backend]

    @classmethod
    def of(cls, workspace: Workspace, name: str, backends: Sequence[str]) -> "Balancer":
        """Return the load balancer with this name in the topology."""
        known = workspace.topology.load_balancers[name]
        hosts = [workspace.host(node) for node in known.nodes]
        return cls(hosts, known.engine, {each: known.backends[each] for each in backends})

    def counts(self) -> Counts:
        """Return how many requests each server got. The result is empty for nginx, which does not count them."""
        return counts(ask_haproxy(self.hosts, "show stat").values()) if self.engine == "haproxy" else {}

    def reload(self) -> None:
        """Load the configuration again on all nodes. Raises ClusterError if that fails."""
        self._on_all(f"systemctl reload {self.engine}")

    def drain(self, server: str, seconds: float) -> None:
        """Stop sending new clients to `server` ("BACKEND/SERVER"), and resume after `seconds`.

        Raises ClusterError on failure.
        """
        ready = f"sleep {seconds:g}; echo set server {server} state ready | {ADMIN_SOCKET}"
        later = LATER.format(command=ssh.quoted(ready))
        drain = f'answer=$(echo set server {server} state drain | {ADMIN_SOCKET}); test -z "$answer" || '
        self._on_all(f'{later} && {drain}{{ echo "$answer" >&2; exit 1; }}')
        sleep(seconds)

    def _on_all(self, command: str) -> None:
        for answer in ssh.on_all(self.hosts, lambda host: ssh.run(host, command)).values():
            if answer.rc:
                why = answer.err.strip().rpartition("\n")[2]
                what = "the load balancer could not be changed"
                raise ClusterError(what, where=answer.node, why=why, hint="see: cluster status")

    def expendable(self, got: Counts) -> str:
        """Return a server that can be drained because another server of its backend is up, or "" if there is none.

        The result has the format "BACKEND/SERVER". `got` has the number of requests that each server got during
        the load.
        """
        answers = [Outcome(0, text, "") for text in ask_haproxy(self.hosts, "show stat").values()]
        drained = {key for answer in answers for key in drained_servers(answer)}
        for name, backend in self.backends.items():
            up = [
                server
                for server in backend.server_names
                if got.get((name, server))
                and (name, server) not in drained
                and all(haproxy_servers(answer).get(name, {}).get(server) for answer in answers)
            ]
            if len(up) > 1:
                return f"{name}/{up[-1]}"
        return ""


@contextmanager
def meanwhile(action: Callable[[], None]) -> Iterator[None]:
    """Run `action` in a thread shortly after the `with` block starts.

    At the end of the block, wait for the action, and raise its exception if it failed.
    """

    def soon() -> None:
        sleep(BEFORE_SECONDS)
        action()

    with ThreadPoolExecutor(1) as pool:
        done = pool.submit(soon)
        yield
        done.result()
