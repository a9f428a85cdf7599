"""Installation as a package, without a checkout."""

import os
import subprocess
import sys
from collections.abc import Callable
from functools import partial
from pathlib import Path

import pytest

from .conftest import remove_earlier_labs
from .support.command import CHECKOUT, Done, cluster
from .support.data_tier import only_in_drills
from .support.lean import DRILL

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


@pytest.fixture(scope="module", params=["git URL", "wheel"] if DRILL else ["git URL"])
def installed(request, tmp_path_factory) -> Callable[..., Done]:
    """Install the last commit into a new environment, and return a function that runs its `cluster`.

    pip installs the newest dependencies that pyproject.toml allows. All other tests use those of the lock file.
    """
    remove_earlier_labs()
    folder = tmp_path_factory.mktemp("installed")
    environment, source = folder / "environment", f"git+file://{CHECKOUT}"
    if request.param == "wheel":
        run(sys.executable, "-m", "pip", "wheel", "-q", "--no-deps", source, cwd=folder)
        (source,) = map(str, folder.glob("*.whl"))
    run(sys.executable, "-m", "venv", "--without-pip", environment, cwd=folder)
    run(sys.executable, "-m", "pip", "--python", environment, "install", "-q", source, cwd=folder)
    clean_env = {"PYTHONPATH": "", "PATH": os.environ["PATH"].replace(f"{CHECKOUT}/.venv/bin:", "")}
    return partial(cluster, env=clean_env, timeout=1200, program=environment / "bin/cluster")


def test_a_pip_installation_sets_up_a_cluster(installed, tmp_path: Path) -> None:
    shop = tmp_path / "shop"
    assert installed("init", shop, "--template", "lab").code == 0
    assert installed("validate", shop).code == 0
    (shop / "topology.yml").write_text(TOPOLOGY)
    try:
        done = installed("up", shop, "--no-verify", "-o", "json")
        assert done.code == 0, done
        done = installed("verify", shop, "-o", "json")
        assert done.code == 0, done
        assert done.json["verify"]["passed"] > 50
    finally:
        assert installed("down", shop, "--yes").code == 0


@only_in_drills
@pytest.mark.parametrize("template", ["lab", "pacemaker"])
def test_it_brings_up_an_unchanged_template(installed, template: str, tmp_path: Path) -> None:
    folder = tmp_path / f"installed-{template}"
    assert installed("init", folder, "--template", template).code == 0
    try:
        done = installed("up", folder, "-o", "json")
        assert done.code == 0, done
        assert done.json["verify"]["passed"] > 100
        assert (status := installed("status", folder)).code == 0, status
    finally:
        assert installed("down", folder, "--yes").code == 0
