"""Installation as a package, without a checkout."""

import os
import subprocess
import sys
from pathlib import Path

from .conftest import remove_earlier_labs
from .support.command import CHECKOUT, Done, cluster

TOPOLOGY = """\
name: installed
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.159.0/24}
nodes: {lb1: {}, web1: {}}
load_balancers:
  edge:
    nodes: [lb1]
    frontends: {secure: {bind: 443, backend: shop, tls: {}}}
    backends: {shop: {nodes: [web1], port: 80}}
web: {shop: {nodes: [web1]}}
"""


def run(*args: object, cwd: Path) -> None:
    """Run a program that must succeed."""
    done = subprocess.run(list(map(str, args)), cwd=cwd, capture_output=True, text=True, timeout=600, check=False)
    assert done.returncode == 0, done.stdout[-3000:] + done.stderr[-3000:]


def test_a_pip_installation_sets_up_a_cluster(tmp_path: Path) -> None:
    """An installation from a git URL works.

    pip builds a wheel from the last commit, and installs the newest dependencies that pyproject.toml allows. All
    other tests use the dependency versions in the lock file.
    """
    remove_earlier_labs()
    environment, shop = tmp_path / "environment", tmp_path / "shop"
    run(sys.executable, "-m", "venv", "--without-pip", environment, cwd=tmp_path)
    pip = (sys.executable, "-m", "pip", "--python", environment)
    run(*pip, "install", "-q", "--no-compile", f"git+file://{CHECKOUT}", cwd=tmp_path)

    def run_installed(*args: object) -> Done:
        clean_env = {"PYTHONPATH": "", "PATH": os.environ["PATH"].replace(f"{CHECKOUT}/.venv/bin:", "")}
        return cluster(*args, env=clean_env, timeout=600, program=environment / "bin/cluster")

    assert run_installed("init", shop, "--template", "lab").code == 0
    assert run_installed("validate", shop).code == 0
    (shop / "topology.yml").write_text(TOPOLOGY)
    try:
        done = run_installed("up", shop, "--no-verify", "-o", "json")
        assert done.code == 0, done
        print(f"installed: first up {done.json['seconds']} s")
        done = run_installed("verify", shop, "-o", "json")
        assert done.code == 0, done
        assert done.json["verify"]["passed"] > 50
    finally:
        assert run_installed("down", shop, "--yes").code == 0
