"""A user's playbook runs again if anything that it uses has changed."""

from pathlib import Path

import pytest

from cluster_cli.base.paths import ClusterPaths
from cluster_cli.render.load import load
from cluster_cli.render.workspace import Workspace
from cluster_cli.runs.node_state.given_files import LocalFiles
from cluster_cli.runs.node_state.playbook_inputs import playbook_digests
from cluster_cli.topology.playbook_files import playbook_files

FILES = {
    "topology.yml": "name: shop\nprovider: podman\nnodes: {web1: {}, web2: {}}\nweb: {shop: {nodes: [web1]}}\n"
    "playbooks: {app: {file: ansible/app.yml}}\n",
    "ansible/app.yml": "- hosts: all\n  vars_files: [../settings.yml]\n  roles: [app]\n  tasks:\n"
    "    - ansible.builtin.copy: {src: ../logo.png, dest: /srv}\n",
    "ansible/roles/app/templates/app.j2": "port",
    "group_vars/all.yml": "app_port: 1",
    "settings.yml": "app_user: shop",
    "logo.png": "picture",
    "notes.txt": "nobody uses it",
    "access.jsonl": "{}",
}


def digests(folder: Path, secrets: bytes = b"") -> dict[str, str]:
    path = folder / "topology.yml"
    workspace = Workspace(load(path), ClusterPaths(path, "shop"))
    given = LocalFiles.from_topology(workspace.topology, path)
    by_node = playbook_digests(workspace, workspace.render(), secrets, given)
    return {node: row["app"] for node, row in by_node.items()}


@pytest.fixture
def shop(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    for name, content in FILES.items():
        (tmp_path / "shop" / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / "shop" / name).write_text(content)
    return tmp_path / "shop"


def test_only_changes_of_files_that_the_playbook_uses_count(shop: Path) -> None:
    before, used = digests(shop), set(FILES) - {"topology.yml", "notes.txt", "access.jsonl"}
    for name in FILES.keys() - {"topology.yml"}:
        (shop / name).write_text(FILES[name] + "\n# changed\n")
        assert (digests(shop) != before) == (name in used), name
        (shop / name).write_text(FILES[name])
    topology = load(shop / "topology.yml")
    assert {str(path.relative_to(shop)) for path in playbook_files(topology, shop / "topology.yml")} == used


def test_only_topology_changes_that_the_playbook_can_see_count(shop: Path) -> None:
    """A playbook runs again on a node if the digest of its inputs for that node changes.

    Of the topology, that digest covers only the node's groups and the variables that the playbook uses.

    Changes to other nodes affect the digest only if the playbook reads `hostvars`.
    """
    before, path = digests(shop), shop / "topology.yml"
    path.write_text(FILES["topology.yml"] + "system: {timezone: Europe/Athens}\n")
    assert digests(shop) == before
    path.write_text(FILES["topology.yml"].replace("nodes: [web1]", "nodes: [web1, web2]"))
    assert [node for node, digest in digests(shop).items() if digest != before[node]] == ["web2"]
    (shop / "ansible/app.yml").write_text(FILES["ansible/app.yml"] + "# hostvars\n")
    before = digests(shop)
    path.write_text(FILES["topology.yml"])
    assert not {*digests(shop).values()} & {*before.values()}


def test_variables_count_in_a_template_whose_name_is_computed(shop: Path) -> None:
    (shop / "ansible/conf").mkdir()
    (shop / "ansible/conf/zone.j2").write_text("{{ base_timezone }}")
    before = digests(shop)
    (shop / "topology.yml").write_text(FILES["topology.yml"] + "system: {timezone: Europe/Athens}\n")
    assert digests(shop) != before


def test_a_long_token_is_not_mistaken_for_a_file_name(shop: Path) -> None:
    before = digests(shop)
    (shop / "group_vars/all.yml").write_text(f"token: {'a' * 200}.{'b' * 200}.c")
    assert digests(shop) != before


def test_changed_secrets_count_only_if_the_playbook_looks_up_a_secret(shop: Path) -> None:
    assert digests(shop, b"new") == digests(shop)
    (shop / "ansible/roles/app/templates/app.j2").write_text("{{ lookup('cluster.core.secret', 'app') }}")
    assert digests(shop, b"new") != digests(shop)


@pytest.mark.parametrize(
    ("source", "changed"),
    [
        ('"{{ playbook_dir }}/conf/app.ini"', "ansible/conf/app.ini"),
        ('"{{ playbook_dir }}/../app.ini"', "app.ini"),
        ("dist/", "ansible/dist/js/app.js"),
        ("../dist/", "dist/js/app.js"),
        ("ROOT/my build/", "my build/app.jar"),
        ('"ROOT/build/{{ version }}.jar"', "build/1.jar"),
        ("key, content: \"{{ lookup('file', 'ROOT/build/key') }}\"", "build/key"),
        ('"{{ build }}/app.jar"', ""),
        ("key, content: \"{{ lookup('file', key) }}\"", ""),
    ],
)
def test_a_playbook_with_unknown_inputs_always_runs(shop: Path, source: str, changed: str) -> None:
    """A playbook always runs if the path of a file that it uses cannot be determined (`changed` is empty).

    If the path can be determined, the playbook runs again only after that file (`changed`) is edited.
    """
    file = shop / (changed or "notes.txt")
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text("old")
    task = f"    - ansible.builtin.copy: {{src: {source.replace('ROOT', str(shop))}, dest: /srv}}\n"
    (shop / "ansible/app.yml").write_text(f"- hosts: all\n  tasks:\n{task}")
    before = digests(shop)
    assert (digests(shop) == before) == bool(changed)
    file.write_text("changed")
    assert digests(shop) != before
