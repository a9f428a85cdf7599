"""Provide a topology's nodes as containers on this machine, with podman or docker."""

from collections.abc import Collection, Mapping, Sequence

from cluster_cli.base.outcome import Outcome
from cluster_cli.providers.containers import cuts, probe, workspace_lab
from cluster_cli.providers.containers.controllers import processes, wanted
from cluster_cli.providers.interface import Check, Machine, Notify, Provider
from cluster_cli.render.workspace import Workspace
from cluster_cli.topology.base import DEFAULT_USER


class Containers(Provider):
    """A lab of containers. `Provider` describes the methods."""

    def __init__(self, workspace: Workspace) -> None:
        super().__init__(workspace)
        self.lab = workspace_lab.open_lab(workspace)

    @staticmethod
    def checks(name: str | None) -> list[Check]:
        return probe.run_checks(name or workspace_lab.available_engine("podman"))

    def states(self, *, compare: bool = False) -> dict[str, str]:
        return self.lab.states(workspace_lab.lab_nodes(self.workspace.topology) if compare else ())

    def create(self, authorized_key: str, notify: Notify, *, may_delete: bool) -> dict[str, Machine]:
        topology = self.workspace.topology
        nodes, user = workspace_lab.lab_nodes(topology), topology.ssh.user or DEFAULT_USER
        wanted.check_program(self.workspace)
        machines = self.lab.up(nodes, user, authorized_key, notify, may_delete=may_delete)
        for node in wanted.start_controllers(self.lab, self.workspace):
            notify(node, "started its management controller")
        return machines

    def run(self, node: str, argv: Sequence[str]) -> Outcome:
        result = self.lab.exec(node, argv)
        return Outcome(result.returncode, result.stdout, result.stderr)

    def remove(self, nodes: Sequence[str], notify: Notify) -> None:
        self.lab.remove(nodes, notify)

    def destroy(self, notify: Notify) -> list[str]:
        return self.lab.down(notify)

    def shut_down(self, notify: Notify) -> list[str]:
        san = self.workspace.topology.san  # the other nodes need its target to unmount their LUNs
        return self.lab.stop(notify, san.target.node if san and san.target else "")

    def power_off(self, node: str) -> None:
        self.lab.kill(node)

    def power_on(self, node: str) -> None:
        self.lab.start(node)

    def set_controllers(self, *, reachable: bool) -> None:
        if reachable:
            wanted.start_controllers(self.lab, self.workspace)
        else:
            processes.stop(self.lab.name)

    def build_images(self, nodes: Sequence[str], release: str | None) -> None:
        workspace_lab.build_images(self.lab, self.workspace.topology, nodes, release)

    def cuts(self) -> set[str]:
        return cuts.current_cuts(self.lab)

    def set_cuts(self, sites: Collection[str]) -> Mapping[str, str]:
        return cuts.set_cuts(self.lab, self.workspace.topology, sites)
