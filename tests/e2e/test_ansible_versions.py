"""The README's lab works alike with the oldest and the newest ansible-core that pyproject.toml allows.

Each version is installed into an environment of its own.
"""

import re
import subprocess
import sys
import tomllib
from pathlib import Path
from typing import Any

import pytest

from .conftest import remove_earlier_labs, remove_lab
from .support.command import CHECKOUT, cluster
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

UV = Path(sys.executable).with_name("uv")
SUBNET = "10.89.240.0/24"
EDITS = {
    "engine: nginx}": 'engine: nginx, config: "gzip on;"}',
    ".22}": ".22, weight: 7}",
}
EXPECTED_WARNINGS = (
    "strategy plugins",  # about every strategy that Ansible does not ship
    "Deprecation warnings can be disabled",
    "Could not match supplied host pattern",  # a role that no node needs
    "dup request",  # a node asked Mitogen for a module that was already on its way
)


def allowed_versions() -> tuple[str, str]:
    """Return the requirements for the oldest ansible-core, and for the newest."""
    dependencies = tomllib.loads((CHECKOUT / "pyproject.toml").read_text())["project"]["dependencies"]
    match = re.search(r"ansible-core>=([\d.]+),<2\.(\d+)", " ".join(dependencies))
    assert match, dependencies
    return f"ansible-core=={match[1]}", f"ansible-core==2.{int(match[2]) - 1}.*"


def install(folder: Path, requirement: str) -> Path:
    """Install this checkout with an ansible-core. Return the path of the command."""
    subprocess.run([UV, "venv", "-q", "--python", sys.executable, folder], check=True)
    subprocess.run([UV, "pip", "install", "-q", "--python", folder, "-e", CHECKOUT, requirement], check=True)
    return folder / "bin/cluster"


@pytest.fixture(scope="module")
def programs(tmp_path_factory: pytest.TempPathFactory) -> dict[str, Path]:
    """Return the command `cluster` with each version of ansible-core."""
    folder, (oldest, newest) = tmp_path_factory.mktemp("versions"), allowed_versions()
    return {
        "oldest": install(folder / "oldest", oldest),
        "newest": install(folder / "newest", newest),
    }


def up(folder: Path, program: Path) -> list[str]:
    """Run `up`, which must pass. Return Ansible's unexpected warnings."""
    done = cluster("--debug", "up", folder, "-o", "json", program=program, timeout=1200)
    assert done.code == 0, done
    report = Path(done.json["report"])
    print(f"up took {done.seconds:.0f} s: {done.json['changed']} changes, {done.json['verify']}")
    warnings = {line for line in report.with_name("ansible.log").read_text().splitlines() if "WARNING]" in line}
    return [line for line in warnings if not any(text in line for text in EXPECTED_WARNINGS)]


def common_plan(folder: Path, programs: dict[str, Path], *options: str) -> list[dict[str, Any]]:
    """Return the changes of a plan, which must be the same with all programs."""
    plans = []
    for program in programs.values():
        done = cluster("plan", folder, "-o", "json", *options, program=program)
        assert done.code in (0, 3), done
        plans.append(sorted(done.json["changes"], key=lambda change: change["node"]))
    assert plans[0] == plans[1]
    return plans[0]


@pytest.mark.parametrize("version", ["oldest", "newest"])
def test_up_passes_and_both_versions_plan_the_same(
    programs: dict[str, Path], version: str, tmp_path: Path
) -> None:
    remove_earlier_labs()
    text = (CHECKOUT / "inventories/lab/topology.yml").read_text()
    text = text.replace("name: lab", "name: e2e-versions").replace("10.89.40.", SUBNET.removesuffix("0/24"))
    (tmp_path / "topology.yml").write_text(text)
    try:
        warnings = up(tmp_path, programs[version])
        assert common_plan(tmp_path, programs, "--full") == []
        for old, new in EDITS.items():
            text = text.replace(old, new)
        (tmp_path / "topology.yml").write_text(text)
        effects = {(row["node"], row["action"]) for row in common_plan(tmp_path, programs) if row["action"]}
        assert effects >= {
            *((node, "reload nginx") for node in ("web1", "web2", "web3")),
            *((node, "reload haproxy") for node in ("lb1", "lb2")),
        }
        assert warnings + up(tmp_path, programs[version]) == []
    finally:
        remove_lab(tmp_path)
