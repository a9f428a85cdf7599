"""A control machine without a route out. It has no image, no cache and no copy of the program."""

import json
import shlex
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Site:
    """The control machine of a closed site."""

    folder: Path
    pid: int
    name: str

    def run(self, command: str, code: int = 0) -> str:
        """Run a shell command there, and return all its output."""
        path = f"{self.folder}/program/bin:/usr/sbin:/usr/bin:/sbin:/bin"
        env = {"PATH": path, "HOME": str(self.folder), "LANG": "C.UTF-8"}
        argv = ["nsenter", f"--target={self.pid}", "--net", "--mount", "sh", "-ec", f"cd; {command}"]
        done = subprocess.run(argv, env=env, capture_output=True, text=True, timeout=1500, check=False)
        assert done.returncode == code, done.stdout[-4000:] + done.stderr[-4000:]
        return done.stdout + done.stderr

    def on(self, node: str, command: str, code: int = 0) -> str:
        """Run a shell command on a node."""
        return self.run(f"podman exec {self.name}-{node} sh -ec {shlex.quote(command)}", code)

    def up(self, topology: str, options: str = "") -> dict[str, object]:
        """Apply a topology, and return the summary."""
        (self.folder / "topology.yml").write_text(topology)
        self.run(f"cluster up -o json {options} >summary.json")
        return dict(json.loads((self.folder / "summary.json").read_text()))


@contextmanager
def closed_site(folder: Path, name: str) -> Iterator[Site]:
    """Yield the site of the cluster `name`, with the program of the bundle software.tar in its folder."""
    argv = [
        "unshare",
        "--net",
        "--mount",
        "sh",
        str(Path(__file__).with_suffix(".sh")),
        str(folder),
    ]
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as holder:
        assert holder.stdout
        assert holder.stdout.readline() == "ready\n"
        closed = Site(folder, holder.pid, name)
        assert closed.run("podman images --quiet 2>/dev/null") == ""
        python = Path(sys.executable).resolve()  # without the packages of this environment
        closed.run(f"tar -xf software.tar; PYTHON={python} cluster-bundle/install program; rm -r cluster-bundle")
        try:
            yield closed
        finally:
            closed.run("cluster down --yes; podman rmi --all --force")
