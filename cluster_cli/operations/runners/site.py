"""Find out which of a cluster's runners are ready for work, and set up those that are not."""

import hashlib
import ssl
import time
from collections.abc import Callable, Collection, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import dataclass
from functools import cached_property
from typing import Literal

from cluster_cli.base.caller import tell
from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.operations.runners import program, setup
from cluster_cli.operations.runners.credentials import Credentials
from cluster_cli.operations.runners.receptor import Connection, RefusedError
from cluster_cli.operations.runners.software import software_files
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.runner_secrets import SIGNING_KEY
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.topology.runners import Runner

START_SECONDS = 20


@dataclass(frozen=True)
class Probe:
    """The state of a runner. It is "outdated" if the machine answers, but not as a runner of this version."""

    state: Literal["ready", "outdated", "unreachable"]
    why: str = ""


@dataclass(frozen=True)
class Site:
    """The runners of a cluster."""

    workspace: Workspace
    credentials: Credentials
    new_keys: bool = False

    @classmethod
    def of(cls, workspace: Workspace, *, new_keys: bool = False) -> "Site":
        """Return a cluster's runners. With `new_keys`, runners that belong to other secrets may be set up again.

        Raises ClusterError (exit 2) if it has none, or if the secrets lack the key of runners that are set up.
        """
        paths = workspace.paths
        if not workspace.topology.runners:
            hint = "add the section `runners` to the topology"
            raise ClusterError("the cluster has no runners", where=str(paths.topology), hint=hint, code=Exit.USAGE)
        secrets = Secrets.open(paths.secrets, paths.name)
        if not new_keys and SIGNING_KEY not in secrets.entries():
            for name in workspace.topology.runners:
                setup.refuse_other_key(workspace, name, b"")
        return cls(workspace, Credentials.of(secrets), new_keys)

    @property
    def runners(self) -> Mapping[str, Runner]:
        """The runners by name, in the order of preference."""
        return self.workspace.topology.runners

    @cached_property
    def version(self) -> str:
        """A digest of what is installed on a runner."""
        digest = hashlib.sha256(self.credentials.verification_key)
        digest.update(" ".join(program.extra_packages(self.workspace.topology)).encode())
        digest.update(" ".join(software_files(self.workspace).values()).encode())
        for name, content in program.program_files().items():
            digest.update(f"{name} {len(content)} ".encode() + content)
        return digest.hexdigest()[:16]

    def node_id(self, name: str) -> str:
        """Return a runner's ID in Receptor. It has the version, because Receptor names it in its greeting."""
        return f"{name}-{self.version}"

    def connect(self, name: str) -> closing[Connection]:
        """Return a new connection to a runner. Raises OSError or RefusedError."""
        return closing(Connection(name, self.runners[name], self.credentials))

    def probe(self, name: str) -> Probe:
        """Return the state of a runner."""
        try:
            with self.connect(name) as connection:
                is_current = connection.node_id == self.node_id(name)
        except (ConnectionError, ssl.SSLError, RefusedError) as error:
            return Probe("outdated", reason(error))
        except OSError as error:
            return Probe("unreachable", reason(error))
        return Probe("ready") if is_current else Probe("outdated", "it has another version of `cluster`")

    def probe_all(self) -> dict[str, Probe]:
        """Return the state of every runner."""
        return self._on_all(list(self.runners), self.probe)

    def set_up(self, names: Sequence[str]) -> dict[str, ClusterError]:
        """Set these runners up. Return the errors by runner. Raises ClusterError if one has other secrets."""
        if not self.new_keys:
            key = self.credentials.verification_key
            self._on_all(names, lambda name: setup.refuse_other_key(self.workspace, name, key))
        tell(f"setting up the {'runner' if len(names) == 1 else 'runners'} {', '.join(names)}")
        return {name: error for name, error in self._on_all(names, self._set_up).items() if error}

    def choose(self, lost: Collection[str], *, repair_all: bool) -> str:
        """Return the runner for a new job. Raises ClusterError if none is ready, or can be made ready.

        Args:
            lost: The runners on which this command has already lost a job.
            repair_all: Whether to set up outdated runners even if another one is ready.
        """
        names = [name for name in self.runners if name not in lost]
        probes = self._on_all(names, self.probe)
        errors: dict[str, ClusterError] = {}
        outdated = [name for name in names if probes[name].state == "outdated"]
        if outdated and (repair_all or all(probe.state != "ready" for probe in probes.values())):
            errors = self.set_up(outdated)
            probes |= {name: Probe("ready") for name in outdated if name not in errors}
        if not (ready := [name for name in names if probes[name].state == "ready"]):
            raise next(iter(errors.values())) if errors else unreachable_error(probes)
        for name in names:
            if name in errors or probes[name].state == "unreachable":
                tell(f"the runner {name} is not ready: {errors[name].why if name in errors else probes[name].why}")
        return ready[0]

    def _set_up(self, name: str) -> ClusterError | None:
        try:
            setup.set_up(self.workspace, name, self.node_id(name), self.credentials)
        except ClusterError as error:
            return error
        deadline = time.monotonic() + START_SECONDS
        while (probe := self.probe(name)).state != "ready":
            if time.monotonic() > deadline:
                return ClusterError(
                    f"the runner {name} was set up, but does not answer",
                    where=f"{self.runners[name].address}, port {self.runners[name].port}",
                    why=probe.why,
                    hint=f"check the firewalls on the way, and on the runner: journalctl -u {setup.UNIT}",
                    code=Exit.UNREACHABLE,
                )
            time.sleep(0.3)
        return None

    def _on_all[T](self, names: Sequence[str], work: Callable[[str], T]) -> dict[str, T]:
        with ThreadPoolExecutor() as pool:
            return dict(zip(names, pool.map(work, names), strict=True))


def reason(error: Exception) -> str:
    """Return the text of an error of a connection."""
    return str(getattr(error, "strerror", None) or error)


def unreachable_error(probes: Mapping[str, Probe]) -> ClusterError:
    """Return the error for a cluster of which no runner answers."""
    return ClusterError(
        "no runner is reachable",
        where=", ".join(probes),
        why=next((probe.why for probe in probes.values()), "every runner was lost during this command"),
        hint="check the runners and the way to them, then run the same command again; "
        "if they answer only SSH, run: cluster runners setup",
        code=Exit.UNREACHABLE,
    )
