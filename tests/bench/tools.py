"""The compared tools. Each installs the given packages, accounts, files and units on the nodes."""

import json
import os
import shlex
import shutil
import subprocess
import sys
from collections.abc import Sequence
from pathlib import Path

from cluster_cli.contract.host import Host
from cluster_cli.nodes import ssh
from tests.bench.content import Content, run_script, unpack
from tests.paths import ROOT

BIN = Path(sys.executable).parent
SCRIPT = """set -e
export DEBIAN_FRONTEND=noninteractive
apt-get install -yq --no-install-recommends {packages} >/dev/null
for account in {accounts}; do id $account >/dev/null 2>&1 || useradd --system $account; done
base64 -d | tar -xp -C /
sysctl -q --system 2>/dev/null || true # containers cannot set all of them
systemctl daemon-reload
systemctl enable --quiet {units}
systemctl restart {units}
"""


def run_checked(*args: str | Path, cwd: Path = ROOT) -> None:
    """Run a command with all ANSIBLE_* variables unset. Raises RuntimeError if it fails."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith("ANSIBLE_")}
    command = list(map(str, args))
    result = subprocess.run(command, cwd=cwd, env=environment, capture_output=True, text=True, check=False)
    if result.returncode != 0:
        raise RuntimeError(f"{shlex.join(command)}: {(result.stdout + result.stderr)[-3000:]}")


class Tool:
    """A tool that sets up the nodes of the cluster whose topology is in `folder`."""

    name: str
    later_run_count = 1  # how often a round measures each kind of run on nodes that are already set up

    def __init__(self, folder: Path) -> None:
        self.folder = folder

    def prepare(self, contents: Sequence[Content]) -> None:
        """Write the files that the tool needs to install `contents` on the nodes. This is not measured."""

    def apply(self) -> None:
        """Set up the nodes."""
        raise NotImplementedError


class Shell(Tool):
    """A shell script without any checks, on all nodes at once."""

    name = "shell script"

    def prepare(self, contents: Sequence[Content]) -> None:
        self.contents = {content.host.name: content for content in contents}

    def apply(self) -> None:
        ssh.on_all((content.host for content in self.contents.values()), self.set_up)

    def set_up(self, host: Host) -> None:
        """Run the script on a node."""
        content = self.contents[host.name]
        lists = {name: shlex.join(getattr(content, name)) for name in ("packages", "accounts", "units")}
        run_script(host, SCRIPT.format(**lists), content.archive)


class Pyinfra(Tool):
    """pyinfra with one operation for each account, file and unit."""

    name = "pyinfra"

    def apply(self) -> None:
        run_checked(
            ROOT / ".venv-bench/bin/pyinfra", "-y", "inventory.py", "deploy.py", cwd=self.folder / "pyinfra"
        )

    def prepare(self, contents: Sequence[Content]) -> None:
        shutil.rmtree(self.folder / "pyinfra", ignore_errors=True)
        nodes = [(content.host.vars["ansible_host"], self.data(content)) for content in contents]
        (self.folder / "pyinfra/inventory.py").write_text(f"nodes = {nodes!r}\n")
        shutil.copy(Path(__file__).with_name("pyinfra_deploy.py"), self.folder / "pyinfra/deploy.py")

    def data(self, content: Content) -> dict[str, object]:
        """Write a node's content to local files for pyinfra. Return the node's variables for the inventory."""
        node_dir = self.folder / "pyinfra" / content.host.name
        files = unpack(content, node_dir / "files")
        lists = {"packages": content.packages, "accounts": content.accounts, "units": content.units}
        (node_dir / "content.json").write_text(json.dumps({**lists, "files": files}))
        host_vars = content.host.vars
        options = dict(word.split("=", 1) for word in host_vars["ansible_ssh_common_args"].split() if "=" in word)
        # pyinfra cannot read a known_hosts file that has lines such as `@cert-authority`.
        lines = Path(options["UserKnownHostsFile"]).read_text().splitlines(keepends=True)
        (node_dir / "known_hosts").write_text("".join(line for line in lines if not line.startswith("@")))
        return {
            "ssh_user": host_vars["ansible_user"],
            "ssh_key": host_vars["ansible_ssh_private_key_file"],
            "ssh_known_hosts_file": str(node_dir / "known_hosts"),
            "ssh_strict_host_key_checking": "yes",
            "ssh_allow_agent": False,
            "content": str(node_dir / "content.json"),
            "_sudo": True,
        }


class Playbook(Tool):
    """`ansible-playbook` with the playbooks of this project and Ansible's default strategy."""

    name = "ansible-playbook"

    def apply(self) -> None:
        run_checked(BIN / "ansible-playbook", "-i", self.folder / "topology.yml", "playbooks/site.yml")


class Cluster(Tool):
    """`cluster up`, with the verification of all nodes."""

    name = "cluster up"
    later_run_count = 5  # these runs are so short that one disturbance would distort their ratio

    def apply(self) -> None:
        run_checked(BIN / "cluster", "up", self.folder, "--yes")


# `Cluster` must run first, because the other tools install what `cluster up` has put on the nodes.
TOOLS = (Cluster, Shell, Pyinfra, Playbook)
