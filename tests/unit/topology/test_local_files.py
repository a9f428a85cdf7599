"""Each local file of a topology is stored with the own files and sent to runners, or named as left out."""

from pathlib import Path
from types import UnionType
from typing import Annotated, Union, get_args, get_origin

import pytest

from cluster_cli.base.paths import ClusterPaths
from cluster_cli.operations.backups.bundle import files_not_stored, own_contents
from cluster_cli.operations.runners import payload
from cluster_cli.operations.runners.software import software_files
from cluster_cli.render.load import TopologyError, load
from cluster_cli.render.runners import check_job_files
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.base import Model
from cluster_cli.topology.local_files import FILE, FOLDER
from cluster_cli.topology.model import Topology
from cluster_cli.topology.references import field_types

PROVIDER_SECTIONS = {"vsphere", "opentofu"}
WITH_RUNNER = """\
name: shop
ssh: {key: key}
network: {subnet: 10.0.0.0/24}
nodes: {n1: {address: 10.0.0.11}}
runners: {run1: {address: 10.0.0.5}}
"""


@pytest.fixture(autouse=True)
def state(tmp_path, monkeypatch):
    for name in ("XDG_STATE_HOME", "XDG_CONFIG_HOME"):
        monkeypatch.setenv(name, str(tmp_path / name))


def filled(kind, field: tuple, folder: Path, made: dict):
    """Return a value of a type in which each path field names a new file, or None if it has no path field."""
    origin, inner = get_origin(kind), get_args(kind)
    if origin is Annotated and any(mark is FILE or mark is FOLDER for mark in inner):
        name = f"files/{'-'.join(map(str, field))}.tgz"
        made[field] = folder / name / "inner" if any(mark is FOLDER for mark in inner) else folder / name
        made[field].parent.mkdir(parents=True, exist_ok=True)
        made[field].write_text(name)
        return name
    if origin in (Annotated, Union, UnionType):
        choices = inner[:1] if origin is Annotated else inner
        return next(filter(None, (filled(choice, field, folder, made) for choice in choices)), None)
    if origin is dict:
        return (value := filled(inner[1], (*field, "a"), folder, made)) and {"a": value}
    if origin is tuple:
        return (value := filled(inner[0], (*field, 0), folder, made)) and (value,)
    if isinstance(kind, type) and issubclass(kind, Model):
        parts = {key: filled(part, (*field, key), folder, made) for key, part in field_types(kind).items()}
        return kind.model_construct(**given) if (given := {k: v for k, v in parts.items() if v}) else None
    return None


@pytest.mark.parametrize("provider", sorted(PROVIDER_SECTIONS))
def test_no_path_field_is_forgotten(tmp_path, provider):
    made, path = {}, tmp_path / "topology.yml"
    path.touch()
    changes = {"name": "shop", "provider": provider, "extends": None}
    topology = filled(Topology, (), tmp_path, made).model_copy(update=changes)
    workspace = Workspace(topology, ClusterPaths(path, "shop"))
    # Designs have their own tests, and each node has the values of `node_defaults`.
    unused = {"extends", "node_defaults", *PROVIDER_SECTIONS} - {provider}
    used = {field: file for field, file in made.items() if field[0] not in unused}
    assert ("zabbix", "existing", "authority") in used

    stored = {tmp_path / name for name in own_contents(workspace)}
    named = [Path(name) for name, _ in files_not_stored(topology, path)]
    for field, file in used.items():
        assert (file in stored) != any(map(file.is_relative_to, named)), field
    assert not [field for field in used if "ssh" in field and used[field] in stored]

    sent = {*payload.own_files(workspace), *payload.ssh_keys(workspace), *map(Path, software_files(workspace))}
    refused = {problem.path for problem in check_job_files(topology, path)}
    missing = {field for field, file in used.items() if file not in sent and field not in refused}
    assert missing == {("runners", "a", "ssh", "key")}  # only the control machine uses it


def test_a_link_to_a_directory_is_named(tmp_path):
    (tmp_path / "site").mkdir()
    (tmp_path / "site/images").symlink_to("/usr/share")
    path = tmp_path / "topology.yml"
    path.write_text("name: shop\nprovider: podman\nnodes: {n1: {}}\nweb: {shop: {nodes: [n1], site: site}}\n")
    assert list(files_not_stored(load(path), path)) == [(f"{tmp_path}/site/images", "it is a link to a directory")]


def test_runners_are_refused_with_a_file_that_no_job_carries(tmp_path):
    section, problem = "playbooks: {app: {file: app.yml}}", "app.file: a runner's job cannot carry files/large"
    (tmp_path / "files").mkdir()
    (tmp_path / "files/large").write_bytes(bytes(2 << 20))
    for name in ("key", "app.yml"):
        (tmp_path / name).write_text("- hosts: all\n")
    (path := tmp_path / "topology.yml").write_text(WITH_RUNNER)
    load(path)
    path.write_text(WITH_RUNNER + section)
    with pytest.raises(TopologyError, match=problem):
        load(path)
