"""The user's playbooks run before or after a stage of `cluster up`.

A playbook runs again only if something has changed. A playbook that fails stops `cluster up`.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest

from .conftest import Stack, lab_folder, running_lab
from .support.command import cluster
from .support.data_tier import only_in_drills

pytestmark = only_in_drills

TOPOLOGY = """
name: e2e-playbooks
provider: podman
network: {subnet: 10.89.166.0/24}
nodes: {web1: {}, web2: {}}
web: {shop: {nodes: [web1, web2]}}
playbooks:
  users: {file: users.yml, before: web}
  app: {file: ansible/app.yml, after: web, nodes: [web2]}
"""
FILES = {
    "users.yml": """
- hosts: web
  tasks:
    - name: Find no site yet
      ansible.builtin.command: test ! -e /srv/www/shop
      changed_when: false
    - ansible.builtin.user: {name: "{{ app_user }}", system: true}
""",
    "ansible/app.yml": "- hosts: all\n  roles: [app]\n",
    "ansible/roles/app/tasks/main.yml": """
- name: Write the settings
  ansible.builtin.template: {src: app.j2, dest: /etc/app.conf, owner: "{{ app_user }}", mode: "0600"}
- name: Read them as their owner
  ansible.builtin.command: cat /etc/app.conf
  become_user: "{{ app_user }}"
  changed_when: false
""",
    "ansible/roles/app/templates/app.j2": "{{ app_port }} of {{ groups['web'] | join(' and ') }}",
    "group_vars/all.yml": "app_user: shopper\napp_port: 80\n",
    "host_vars/web2.yml": "app_port: 8082\n",
}
SHOW_SETTINGS = "cat /etc/app.conf"


@pytest.fixture(scope="module")
def lab(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Stack]:
    folder = lab_folder(tmp_path_factory.mktemp("playbooks"))
    for name, text in FILES.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    with running_lab(folder, TOPOLOGY) as stack:
        yield stack


def changes_by_stage(folder: Path, *args: str, code: int = 0) -> dict[str, int]:
    """Run `cluster up`, and return the number of changes for each stage or playbook that ran."""
    done = cluster("up", folder, "--no-verify", "-o", "json", *args)
    assert done.code == code, done
    return {stage["name"]: stage["changed"] for stage in done.json["stages"] if stage["seconds"]}


def test_playbooks_run_only_once(lab: Stack) -> None:
    assert lab.on("web2", SHOW_SETTINGS) == "8082 of web1 and web2"
    assert not {"users", "app", "web"} & changes_by_stage(lab.folder).keys()


def test_a_changed_variable_is_applied_after_a_plan(lab: Stack) -> None:
    (lab.folder / "host_vars/web2.yml").write_text("app_port: 8083\n")
    plan = cluster("plan", lab.folder, "-o", "json")
    assert [(change["node"], change["stage"]) for change in plan.json["changes"]] == [("web2", "app")], plan
    (lab.folder / "users.yml").write_text("- hosts: web1\n  tasks: [{ansible.builtin.command: 'false'}]\n")
    assert "app" not in changes_by_stage(lab.folder, code=1)
    (lab.folder / "users.yml").write_text("- hosts: web1\n")
    assert changes_by_stage(lab.folder)["app"] == 1
    assert "8083" in lab.on("web2", SHOW_SETTINGS)
