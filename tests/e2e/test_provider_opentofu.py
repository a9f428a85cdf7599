"""The provider `opentofu` against real OpenTofu, with a module whose machines are files."""

# Needs: micromamba
import os
import shutil
import subprocess
from collections.abc import Iterator
from functools import partial
from pathlib import Path

import pytest

from cluster_cli.base.errors import ClusterError
from cluster_cli.operations.backups.bundle import collect_bundle
from cluster_cli.providers.interface import NodesWithDataError
from cluster_cli.providers.opentofu.provider import ModuleMachines

from .support.machine_life import NODES, THIRD, Site, Unbooted, live_through, open_site
from .support.platform_tools import opentofu

MODULE = """
variable "cluster" {}
variable "nodes" {}
variable "platform" {}
variable "token" { default = "" }
variable "image" { default = "old" }
resource "terraform_data" "machine" {
  for_each         = var.nodes
  triggers_replace = [each.value, var.image]
  input            = "${var.platform}/${each.value.name}"
  provisioner "local-exec" {
    command = "set -C; test ! -e ${self.input}.full && echo ${self.id} > ${self.input}"
  }
  provisioner "local-exec" {
    when    = destroy
    command = "rm ${self.input}"
  }
}
output "nodes" {
  value = { for name, node in var.nodes : name => {
    address   = coalesce(node.address, "10.89.195.20${substr(name, -1, 1)}")
    host_keys = ["ssh-ed25519 AAAA${name} root@${name}"]
  } }
}
"""
DATA_SOURCE = """
data "terraform_remote_state" "other" {
  backend = "local"
  config  = { path = "${path.module}/none.tfstate" }
}
"""


class Machines(Unbooted, ModuleMachines):
    pass


@pytest.fixture
def platform(tmp_path: Path) -> Path:
    (tmp_path / "platform").mkdir()
    return tmp_path / "platform"


@pytest.fixture
def site(platform: Path, tmp_path: Path) -> Iterator[Site]:
    settings = {"module": "machines", "program": str(opentofu()), "variables": {"platform": str(platform)}}
    with open_site(tmp_path, "opentofu", Machines, settings, "debian") as site:
        (site.folder / "machines").mkdir(parents=True)
        (site.folder / "machines/main.tf").write_text(MODULE)
        yield site


def machines(platform: Path) -> dict[str, object]:
    return {file.name: file.read_text() for file in platform.iterdir()}


def test_the_life_cycle(site: Site, platform: Path) -> None:
    live_through(site, partial(machines, platform))


def test_a_plan_that_rebuilds_machines_is_never_applied(site: Site, platform: Path) -> None:
    site.up()
    before = machines(platform)
    site.topology["opentofu"]["variables"]["image"] = "new"
    provider = site.provider
    for action in (
        partial(site.up, may_delete=True),
        provider.other_changes,
        partial(provider.remove, ["web2"], print),
    ):
        with pytest.raises(ClusterError, match=r'would destroy(.|\n)*replace .*machine\["web1"\]'):
            action()
    assert machines(platform) == before


def test_a_failure_half_way_leaves_nothing_unknown(site: Site, platform: Path) -> None:
    (platform / "shop-web2.full").touch()
    with pytest.raises(ClusterError, match="apply` failed"):
        site.up()
    (platform / "shop-web2.full").unlink()
    first = machines(platform)["shop-web1"]
    assert site.provider.states() == {"web1": "unfinished", "web2": "unfinished"}
    with pytest.raises(NodesWithDataError, match="where: web2\n"):
        site.up()
    site.up(may_delete=True)
    assert (machines(platform)["shop-web1"], set(site.provider.states().values())) == (first, {"running"})


def test_a_foreign_machine_is_neither_adopted_nor_deleted(site: Site, platform: Path) -> None:
    site.up()
    (platform / "shop-web3").write_text("foreign")
    site.set_nodes(NODES | THIRD)
    with pytest.raises(ClusterError, match="apply` failed"):
        site.up()
    site.provider.destroy(print)
    assert machines(platform) == {"shop-web3": "foreign"}


def test_the_state_is_private_backed_up_and_never_guessed(site: Site) -> None:
    site.topology["opentofu"]["secret_variables"] = {"token": "cloud"}
    site.add_secret("cloud", "a-secret-token")
    site.up()
    workspace, root = site.workspace, site.folder / "opentofu-state"
    assert "10.89.195.11 ssh-ed25519 AAAAweb1\n" in workspace.paths.known_hosts.read_text()
    assert {file.stat().st_mode & 0o077 for file in (root, root / "terraform.tfstate")} == {0}
    assert not [file for file in root.iterdir() if b"a-secret-token" in file.read_bytes()]
    assert {"opentofu-state/terraform.tfstate", "machines/main.tf"} <= set(collect_bundle(workspace).files)
    copy = Site(site.folder.with_name("copy"), site.topology)
    shutil.copytree(site.folder, copy.folder, ignore=shutil.ignore_patterns("secrets.yml"))
    assert "belongs to another cluster" in str(copy.command("down", "--yes").exception)
    (root / "terraform.tfstate").unlink()
    assert "state of the cluster's machines is missing" in str(site.command("plan").exception)


def tofu(site: Site, *words: str) -> None:
    program = site.provider.program
    variables = os.environ | {"TF_DATA_DIR": str(program.data), "CHECKPOINT_DISABLE": "1"}
    subprocess.run([program.path, *words], cwd=program.root, env=variables, check=True, capture_output=True)


def test_an_empty_backend_creates_and_forgets_nothing(site: Site, platform: Path) -> None:
    """A data source makes the plan's prior state look filled."""
    (site.folder / "machines/none.tfstate").write_text('{"version": 4}')
    (site.folder / "machines/data.tf").write_text(DATA_SOURCE)
    site.up()
    before, root = machines(platform), site.folder / "opentofu-state"
    (root / "terraform.tfstate").rename(site.folder / "saved")
    (root / "backend.tf").write_text('terraform {\n  backend "local" { path = "empty.tfstate" }\n}\n')
    for action in (site.up, site.provider.other_changes, partial(site.provider.destroy, print)):
        with pytest.raises(ClusterError, match="state of the cluster's machines is missing"):
            action()
    assert (machines(platform), set(site.provider.states())) == (before, {"web1", "web2"})


def test_a_machine_that_is_missing_is_created_only_by_a_replacement(site: Site, platform: Path) -> None:
    site.up()
    (site.folder / "machines/more.tf").write_text('resource "terraform_data" "name" { for_each = var.nodes }\n')
    site.up()  # a further resource of existing nodes is no loss
    tofu(site, "state", "rm", 'module.machines.terraform_data.machine["web2"]')
    (platform / "shop-web2").unlink()
    with pytest.raises(ClusterError, match="cluster node replace web2"):
        site.up(may_delete=True)
    assert set(machines(platform)) == {"shop-web1"}
    site.provider.check_replacement("web2")
    site.provider.remove(["web2"], print)
    site.up()
    assert set(machines(platform)) == {"shop-web1", "shop-web2"}


def test_addresses_that_the_module_chooses_are_written_into_the_topology(site: Site) -> None:
    site.topology["opentofu"]["chooses_addresses"] = True
    site.set_nodes({"web1": {}, "web2": {}})
    done = site.command("up", "--only", "lab")  # it ends when SSH cannot pass the jump host
    written = (site.folder / "topology.yml").read_text()
    assert ("10.89.195.201" in written, "10.89.195.202" in written) == (True, True), (done.output, done.exception)
    assert "does not answer" in str(done.exception)
