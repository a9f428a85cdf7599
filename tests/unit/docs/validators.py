"""Validate a YAML example with whatever reads such a file. Each validator raises an error for a wrong example."""

import os
import subprocess
import sys
from collections.abc import Callable
from pathlib import Path
from typing import Any

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ruamel.yaml import YAML

from cluster_cli.operations.fleet.fleet_file import read_fleet_file
from cluster_cli.render.load import parse
from cluster_cli.topology.model import Topology
from tests.paths import ROOT
from tests.unit.docs import foreign_formats
from tests.unit.docs.examples import Example
from tests.unit.docs.topologies import write_topology

Validator = Callable[[Example, Path], object]


def topology(example: Example, folder: Path) -> None:
    path = write_topology(example, folder)
    parse(path.read_text(), path)


def fleet(example: Example, folder: Path) -> None:
    (folder / "fleet.yml").write_text(example.text)
    read_fleet_file(folder / "fleet.yml")


def check_arguments(role: str, variables: dict[str, Any]) -> None:
    """Check a role's variables as Ansible does, but also refuse those that the role does not declare."""
    specs = YAML(typ="safe").load(ROOT / "roles" / role / "meta/argument_specs.yml")
    errors = ArgumentSpecValidator(specs["argument_specs"]["main"]["options"]).validate(variables).error_messages
    assert not errors, f"role {role}: {errors}"


def role_variables(example: Example, _: Path) -> None:
    check_arguments(example.page.parent.name, example.document)


def check_syntax(plays: list[dict[str, Any]], folder: Path) -> None:
    YAML().dump(plays, folder / "play.yml")
    command: list[str | Path] = [
        Path(sys.executable).with_name("ansible-playbook"),
        "--syntax-check",
        "-i",
        "a,",
        folder / "play.yml",
    ]
    environment = os.environ | {"ANSIBLE_ROLES_PATH": str(ROOT / "roles")}
    done = subprocess.run(
        command, cwd=ROOT, env=environment, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stderr


def playbook(example: Example, folder: Path) -> None:
    for entry in (entry for play in example.document for entry in play.get("roles", ())):
        if isinstance(entry, dict):
            check_arguments(entry.pop("role"), entry)
    check_syntax(example.document, folder)


def tasks(example: Example, folder: Path) -> None:
    check_syntax([{"hosts": "all", "tasks": example.document}], folder)


def validator_of(example: Example) -> Validator:
    """Return the validator for an example's kind. Raises LookupError if there is none."""
    keys, is_list = example.keys, isinstance(example.document, list)
    of_role = example.page.parent.parent == ROOT / "roles"
    kinds: list[tuple[object, Validator]] = [
        (is_list and "hosts" in keys, playbook),
        (is_list and keys, tasks),
        (of_role and any(key.startswith(f"{example.page.parent.name}_") for key in keys), role_variables),
        ("clusters" in keys, fleet),
        ("groups" in keys, lambda example, _: foreign_formats.PrometheusRules.model_validate(example.document)),
        (keys & Topology.model_fields.keys(), topology),
    ]
    for matches, validator in kinds:
        if matches:
            return validator
    raise LookupError(
        f"nothing validates this example in {example}; show it from the top level, or add a validator"
    )
