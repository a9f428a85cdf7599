"""Every role has the same set of files, and their paths contain the name of the role."""

import re
from ipaddress import IPv4Network
from itertools import combinations
from pathlib import Path

import pytest

from cluster_cli.render.stages import ROLES
from cluster_cli.render.workspace import Workspace
from tests.paths import ROOT

HERE = Path(__file__).parent
SUBNET = re.compile(r"\b10\.89\.\d+\.0/24\b|\b10\.89\.\d+\.\d+/2[56]\b")
REQUIRED_FILES = (
    "roles/{role}/README.md",
    "roles/{role}/defaults/main.yml",
    "roles/{role}/meta/main.yml",
    "roles/{role}/meta/argument_specs.yml",
    "roles/{role}/tasks/main.yml",
    "molecule/{role}/molecule.yml",
    "tests/testinfra/{role}/test_{role}.py",
)
TESTED_IN_SCENARIO = {  # roles that are tested in another role's Molecule scenario, which saves a minute each
    "nfs_ganesha": "glusterfs",  # it exports the GlusterFS volumes
    "share_mounts": "glusterfs",  # it mounts the GlusterFS volumes
    "blackbox_exporter": "prometheus",  # only Prometheus uses it
    "spare": "replication",  # a spare node has hardly any software
    "standby": "backup",  # it uses the same nodes
}
NEEDS_OWN_KERNEL = ("ipsec", "lvs", "lvs_server", "mounts", "san", "san_target")  # drills in tests/e2e apply them
NEEDS_LOAD = ("load_agent",)  # tests/e2e/test_load_weights.py and the conformance suite apply it
# These roles need a lab that can fence, so the conformance suite and the drills test them.
NEEDS_FENCING = ("corosync", "drbd", "fencing", "pacemaker", "quorum_device")
# Molecule's nodes cannot create cgroups, so the conformance suite applies these roles.
NEEDS_CONTAINERS = ("kubernetes", "slurm", "slurm_compute", "slurm_controller")
NEEDS_DEBIAN_13 = ("ceph", "spark")  # molecule's nodes have Debian 12; the conformance suite applies the role
NEEDS_DEBIAN_13 += ("opensearch", "zabbix_agent", "zabbix_hosts", "zabbix_server")
NEEDS_MAVEN = ("hadoop", "kdc")  # Hadoop is no package; the conformance suite applies the roles
NEEDS_ANOTHER_SYSTEM = ("selinux",)  # no Debian node has these roles; tests/e2e/test_host_systems.py applies them


@pytest.mark.parametrize("part", REQUIRED_FILES)
@pytest.mark.parametrize("role", ROLES)
def test_every_role_has_the_required_files(role: str, part: str) -> None:
    without_scenario = (
        *NEEDS_ANOTHER_SYSTEM,
        *NEEDS_OWN_KERNEL,
        *NEEDS_LOAD,
        *NEEDS_FENCING,
        *NEEDS_CONTAINERS,
        *NEEDS_DEBIAN_13,
    )
    if role in (*without_scenario, *NEEDS_MAVEN) and part.startswith("molecule"):
        return
    path = ROOT / part.format(role=TESTED_IN_SCENARIO.get(role, role) if part.startswith("molecule") else role)
    assert path.is_file(), f"{path.relative_to(ROOT)} is missing"
    assert path.stat().st_size, f"{path.relative_to(ROOT)} is empty"


def test_every_role_belongs_to_a_stage() -> None:
    assert {path.name for path in (ROOT / "roles").iterdir() if path.is_dir()} == set(ROLES)


@pytest.mark.parametrize(("role", "scenario"), TESTED_IN_SCENARIO.items())
def test_a_role_without_its_own_scenario_is_tested_in_another_scenario(role: str, scenario: str) -> None:
    for name, expected in (
        ("prepare", f"role: {role}"),
        ("side_effect", f"drift_role: {role}"),
        ("molecule", f"test_{role}.py"),
    ):
        assert expected in (ROOT / "molecule" / scenario / f"{name}.yml").read_text(encoding="utf-8"), name


@pytest.mark.parametrize("scenario", ["default", "database", "traffic"])
def test_a_shared_scenario_has_nodes_for_every_role_it_tests(scenario: str) -> None:
    """The topology of a Molecule scenario that tests several roles has at least one node for each of these roles.

    Otherwise Ansible would skip the role's play, and the role would not be tested.
    """
    folder = ROOT / "molecule" / scenario
    imported = re.findall(
        r"import_playbook: \.\./(\w+)/side_effect\.yml\n  vars: {role_tested: (\w+)}",
        (folder / "side_effect.yml").read_text(encoding="utf-8"),
    )
    assert imported
    inventory = Workspace.open(folder / "topology.yml").inventory
    for name, role in imported:
        assert name == role
        assert inventory.group(role), role


def test_roles_have_no_handlers() -> None:
    assert [str(path) for path in (ROOT / "roles").glob("*/handlers/*.yml")] == []


def lab_subnets() -> list[tuple[IPv4Network, str]]:
    """Return the subnets of all labs in the repository, and the files that name them."""
    paths = [*ROOT.glob("inventories/*/topology.yml"), *ROOT.glob("molecule/*/topology.yml")]
    paths += [*ROOT.glob("tests/*/*.py"), *ROOT.glob("tests/e2e/support/*.*")]
    paths += ROOT.glob("tests/conformance/examples/*.yml")
    files = {path: path.read_text() for path in paths if path.parent != HERE}
    return [
        (IPv4Network(subnet), str(path.relative_to(ROOT)))
        for path, text in sorted(files.items())
        for subnet in sorted(set(SUBNET.findall(text)))
    ]


def test_subnets_of_labs_do_not_overlap() -> None:
    """No two files in the repository give their labs overlapping subnets.

    A killed lab leaves its network behind, which would block the next lab with the same subnet.
    """
    subnets = lab_subnets()
    files = {path for _, path in subnets}
    assert files >= {str(path.relative_to(ROOT)) for path in ROOT.glob("molecule/*/topology.yml")}
    overlapping = [
        f"{subnet} of {path} and {other} of {other_path}"
        for (subnet, path), (other, other_path) in combinations(subnets, 2)
        if path != other_path and subnet.overlaps(other)
    ]
    assert not overlapping


def test_units_start_programs_with_python() -> None:
    """A program is one file or a directory, depending on its imports. Only `python3 PATH` starts both."""
    tasks = "".join(path.read_text() for path in ROOT.glob("roles/*/*/*.yml"))
    programs = set(re.findall(r"core\.program', '[\w.]+', path=(\w+)", tasks))
    units = "".join(path.read_text() for path in ROOT.glob("roles/*/templates/**/*.j2"))
    assert programs
    assert not programs & set(re.findall(r"^Exec\w+=[-+!]*\{\{ (\w+)", units, re.MULTILINE))
