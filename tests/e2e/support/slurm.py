"""A lab of the template `slurm`, and what its users do."""

import json
import shlex
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from cluster_cli.topology import templates
from tests.e2e.conftest import Stack, running_lab
from tests.e2e.support.command import Done, cluster, wait_for

USER, SECONDS = "researcher", 1800
STAND_IN = Path(__file__).with_name("nvidia_smi.py")
FASTER = """  health_interval: 5s
  node_timeout: 30s
  config: |
    DefMemPerCPU=128
    AuthInfo=cred_expire=30
"""
SECTIONS = """system: {packages: [python3-mpi4py]}
slo: {outage: 5m, failed_requests: 100, lost_writes: 0}
"""


@dataclass
class Hpc:
    """A running lab, and the node on which its commands run."""

    stack: Stack
    client: str = "login"

    def run(self, *args: str | Path, code: int = 0) -> Done:
        done = cluster(*args, "-C", self.stack.folder, timeout=SECONDS)
        print(f"cluster {' '.join(map(str, args))}: exit {done.code} after {done.seconds:.0f} s", flush=True)
        assert done.code == code, done
        return done

    def edit(self, old: str, new: str) -> None:
        path = self.stack.folder / "topology.yml"
        assert old in path.read_text()
        path.write_text(path.read_text().replace(old, new, 1))

    def as_user(self, command: str, seconds: float = 300) -> str:
        """Run a command in the user's home."""
        return self.stack.on(self.client, f"runuser --login {USER} --command {shlex.quote(command)}", seconds)

    def submit(self, options: str, script: str) -> str:
        """Submit a job, and return its ID."""
        return self.as_user(f"sbatch --parsable {options} --wrap {shlex.quote(script)}").strip()

    def recorded(self, job: str) -> str:
        """Return the state of a job in the accounting."""
        return self.stack.on(self.client, f"sacct -nPX --jobs {job} --format State || true").strip()

    def wait_for_job(self, job: str, state: str) -> None:
        wait_for(f"job {job} to be {state}", lambda: self.recorded(job) == state, 300, every=1)

    def node(self, name: str) -> dict:  # type: ignore[type-arg]
        return self.stack.status()["slurm"]["nodes"][name]

    def wait_for_node(self, name: str, state: str, reason: str = "") -> None:
        def has_arrived() -> bool:
            row = self.node(name)
            return row["state"] == state and reason in row["reason"]

        wait_for(f"{name} to be {state} {reason}", has_arrived, 300, every=2)

    def put(self, node: str, path: str, text: str, mode: str = "644") -> None:
        self.stack.on(
            node, f"printf %s {shlex.quote(text)} >{path}.new && chmod {mode} {path}.new && mv {path}.new {path}"
        )

    def set_gpus(self, node: str, *changes: dict[str, object]) -> None:
        """Give a node stand-ins for GPUs. Their device files are those of /dev/full and /dev/random."""
        rows = [{"minor": minor, "uuid": f"GPU-{node}-{minor}"} | row for minor, row in enumerate(changes)]
        self.put(node, "/etc/stand-in-gpus.json", json.dumps(rows))
        self.put(node, "/usr/local/bin/nvidia-smi", STAND_IN.read_text(), "755")
        files = "".join(f"c! /dev/nvidia{minor} 0666 - - - 1:{7 + minor}\n" for minor in range(len(rows)))
        self.put(node, "/etc/tmpfiles.d/gpus.conf", files)
        self.stack.on(node, "systemd-tmpfiles --create --boot gpus.conf")


@contextmanager
def slurm_lab(folder: Path, name: str, more: str = "") -> Iterator[Hpc]:
    """Run the template with shorter times. `more` has further sections."""
    with running_lab(folder, templates.render_template("slurm", name) + FASTER + SECTIONS + more) as stack:
        yield Hpc(stack)
