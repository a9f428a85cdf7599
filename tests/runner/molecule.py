"""The groups of molecule scenarios.

Each scenario runs as a separate process with its own ephemeral directory, because molecule's --workers share
state. Tasks run accelerated, as in `cluster up`. In a drill, converge and idempotence use Ansible's own strategy
(ADR 0019), and two Python processes on each node.
"""

import os
import re
import shlex
import shutil
import subprocess
import time
from collections.abc import Iterator
from functools import partial

from cluster_cli.runs.ansible_settings import collections, launcher, strategy
from tests.paths import ROOT
from tests.runner.files import declared_owners, relative
from tests.runner.group import Group, When

MOLECULE = ("molecule", "-c", ".config/molecule/config.yml")
EPHEMERAL = ROOT / ".molecule"
PLAIN_OUTPUT = {"MOLECULE_COMMAND_BORDERS": "false", "NO_COLOR": "1", "PY_COLORS": "0", "ANSIBLE_NOCOLOR": "1"}
ONE_PYTHON = {  # runs one Python process on each node instead of two
    "ANSIBLE_INVENTORY_PLUGINS": str(ROOT / "molecule/shared/inventory"),
    "ANSIBLE_INVENTORY_ENABLED": "accelerated,host_list,yaml,ini",
}
TESTED_ELSEWHERE = {"replication-mysql", "sites", "distance"}  # the same roles run in other groups
IMPORTED = re.compile(r"import_playbook: \.\./(\w+)/side_effect\.yml")
LOCKED = 75  # exit code of `cluster` while another run works on the cluster
LOCKED_SECONDS = 60  # how long to wait for that run


def groups() -> Iterator[Group]:
    """Yield three groups for each scenario: with its faults, without them, and as a drill.

    Some scenarios test many roles in one lab, by importing their faults. They replace those roles' scenarios.
    """
    names = sorted(path.parent.name for path in ROOT.glob("molecule/*/molecule.yml"))
    imports = {
        name: IMPORTED.findall((ROOT / "molecule" / name / "side_effect.yml").read_text()) for name in names
    }
    replaced = TESTED_ELSEWHERE.union(*imports.values())
    for name in names:
        roles = imports[name] or [name.partition("-")[0]]
        declared = (entry for part in (name, *roles) for entry in declared_owners().get(f"molecule/{part}", ()))
        group = partial(
            Group,
            about=f"The role{'s' if imports[name] else ''} {', '.join(roles)}.",
            owns=(*(f"molecule/{part}/*" for part in (name, *roles)), *roles, *declared),
            tests=relative(
                file for role in roles for file in sorted(ROOT.glob(f"tests/testinfra/{role}/test_*.py"))
            ),
            remove_nodes=partial(remove_nodes, name),
        )
        test, short = (*MOLECULE, "test", "--destroy=never", "-s", name), environment(name) | shortcuts()
        yield group(f"molecule/{name}", When.NAMED if name in replaced else When.CHANGED, test, env=short)
        yield group(f"converge/{name}", When.NAMED, steps(name, "converge", "idempotence", "verify"), env=short)
        yield group(f"drill-role/{name}", When.DRILL, test, env=environment(name) | {"CLUSTER_DRILL": "1"})


def steps(scenario: str, *names: str) -> tuple[str, ...]:
    """Return the command that runs some steps of a scenario."""
    return "sh", "-c", " && ".join(shlex.join([*MOLECULE, step, "-s", scenario]) for step in names)


def environment(scenario: str) -> dict[str, str]:
    return strategy() | collections() | PLAIN_OUTPUT | {"MOLECULE_EPHEMERAL_DIRECTORY": str(EPHEMERAL / scenario)}


def shortcuts() -> dict[str, str]:
    """Return the variables that make Ansible start as quickly as in `cluster up`."""
    quick_start = {"PATH": f"{ROOT / 'molecule/shared/bin'}:{os.environ['PATH']}"}
    return (ONE_PYTHON if strategy() else {}) | (quick_start if launcher() else {})


def remove_nodes(scenario: str) -> None:
    """Remove the nodes, secrets and state of a scenario. This is faster than `molecule destroy`."""
    words = ["cluster", "down", f"molecule/{scenario}/topology.yml", "--yes", "--quiet"]
    for _ in range(LOCKED_SECONDS):
        if subprocess.run(words, cwd=ROOT, stdout=subprocess.DEVNULL, check=False).returncode != LOCKED:
            break
        time.sleep(1)
    shutil.rmtree(EPHEMERAL / scenario, ignore_errors=True)  # old state would make molecule skip `create`
    for name in ("secrets.yml", ".secrets.yml.lock"):
        for path in (ROOT / "molecule" / scenario).rglob(name):
            path.unlink()
