"""Render the files that the roles for SSH, sudo, passwords, time and logs write on Ubuntu and EL.

Ansible's plugin loader can be set up only once in a process, so `rendered` runs this module as a program.
"""

import json
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from functools import cache
from pathlib import Path
from typing import Any

from ansible.parsing.dataloader import DataLoader
from ansible.plugins.loader import init_plugin_loader
from ansible.template import Templar, trust_as_template

from cluster_cli.base.paths import PACKAGE
from cluster_cli.contract.connection import NO_PATHS
from cluster_cli.render.hosts import render
from cluster_cli.render.load import load
from tests.paths import ROOT

RELEASES = ("noble", "resolute", "el9", "el10")
TOPOLOGY = """name: systems
provider: existing
system: {release: RELEASE}
network: {subnet: 192.0.2.0/24}
nodes: {n1: {address: 192.0.2.11}, n2: {address: 192.0.2.12}}
time: {servers: [n1]}
access: {operators: {ada: {role: admin}, olga: {role: operator}, rob: {role: read-only}}}
audit: {collectors: [n1, n2]}
logs: {nodes: [n1]}
"""
TASKS = (
    *("access/configure", "hardening/configure", "ntp/configure", "audit/configure"),
    *("logs/launcher", "logs/sender", "logs/receiver"),
)
SSHD_CONFIG = "/etc/ssh/sshd_config.d/00-cluster.conf"
File = dict[str, str]


@cache
def rendered() -> dict[str, dict[str, File]]:
    """Return the items of `managed_files`, by release and path."""
    command = [sys.executable, "-m", "tests.host_files"]
    result = subprocess.run(command, capture_output=True, text=True, cwd=ROOT, check=False)
    assert result.returncode == 0, result.stderr
    return dict(json.loads(result.stdout))


def reports(release: str) -> dict[str, Any]:
    """Return what the roles would learn from a virtual machine with this release, and from the secrets."""
    accounts = {"files": [], "sudo_rs": release == "resolute"}
    hardening = {"login_defs": "", "su": "", "sysctl": {}, "unavailable": [], "homes": []}
    server = {
        "own_settings": [],
        "max_auth_tries": 6,
        "second_factor": False,
        "crypto_policy": release[:2] == "el",
    }
    return {
        "inventory_hostname": "n1",
        "ansible_facts": {"virtualization_role": "NA", "virtualization_type": "NA"},
        "__access_accounts": {"stdout": json.dumps(accounts)},
        "__hardening_compare_result": {"stdout": json.dumps(hardening)},
        "__hardening_update_files": [],
        "__ntp_found_sources": {"stdout": json.dumps(["refclock PHC /dev/ptp0", "server 192.0.2.9 iburst"])},
        "__ntp_keys": [{"number": 1, "value": "ab" * 32}],
        "__ntp_waitunsynced_check": {"rc": 1},
        "__ssh_trust_node": {"penalties": False},
        "__ssh_trust_server": server | {"host_keys": [], "jump_accounts": [], "exceptions": []},
    }


def evaluate(value: Any, role: str, variables: dict[str, Any]) -> Any:
    """Return a value with its templates rendered, as in a task of a role."""
    loader, folder = DataLoader(), ROOT / "roles" / role
    own = [
        loader.load_from_file(f"{folder}/{kind}/main.yml", trusted_as_template=True)
        for kind in ("defaults", "vars")
    ]
    paths = {"role_path": str(folder), "ansible_search_path": [str(folder)]}
    return Templar(loader, {**own[0], **own[1], **paths, **variables}).template(value)


def files_of(variables: dict[str, Any]) -> Iterator[File]:
    """Yield the files of a node."""
    for role, name in (entry.split("/") for entry in TASKS):
        for task in DataLoader().load_from_file(f"{ROOT}/roles/{role}/tasks/{name}.yml", trusted_as_template=True):
            if arguments := task.get("cluster.core.managed_files") or task.get("cluster.core.login_files"):
                yield from evaluate(arguments["files"], role, task.get("vars", {}) | variables)
    template = trust_as_template("{{ lookup('cluster.core.template', 'sshd_config.j2') }}")
    content = evaluate(template, "ssh_trust", variables)
    yield {"path": SSHD_CONFIG, "content": content, "validate": "/usr/sbin/sshd -t -f %s"}


def main() -> None:
    """Print the files of the first node as JSON, without the cluster's programs."""
    init_plugin_loader([str(PACKAGE / "collections")])
    found = {}
    with tempfile.TemporaryDirectory() as folder:
        for release in RELEASES:
            (path := Path(folder, f"{release}.yml")).write_text(TOPOLOGY.replace("RELEASE", release))
            files = files_of({**render(load(path), NO_PATHS).host("n1").vars, **reports(release)})
            found[release] = {
                file["path"]: file
                for file in files
                if file.get("state", "present") == "present" and not file["path"].startswith("/usr/local/lib/")
            }
    print(json.dumps(found))


if __name__ == "__main__":
    main()
