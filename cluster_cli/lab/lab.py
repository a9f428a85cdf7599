"""The nodes of a topology as systemd containers on this machine. Their state is stored only in labels."""

import uuid
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from ipaddress import IPv4Address, IPv4Network

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.lab import command, image, network, plan
from cluster_cli.lab.archive import archive
from cluster_cli.lab.command import Done
from cluster_cli.lab.engine import Container, Engine, NetworkAddresses, sudo_prefix
from cluster_cli.lab.node_setup import await_sshd, prepare_node, wait_booted
from cluster_cli.lab.plan import LabNode, Step
from cluster_cli.lab.recipe import UNIFIED, VOLUMES, Recipe

__all__ = ["Lab", "LabNode", "NodeState", "Notify"]
Notify = Callable[[str, str], None]
PARALLEL_NODES = 8
CREATING = (Step.CREATE, Step.RECREATE)
# $1: one of the node's addresses, or empty for all its links. Prints the indexes of the links' peers on the host.
LINKS = r"""[ -z "$1" ] || set -- $(ip -4 -o address show to "$1" | awk '{print $2}')
for link in ${1:-eth0 eth1 eth2 eth3}; do
  if [ -e "/sys/class/net/$link/iflink" ]; then cat "/sys/class/net/$link/iflink"; fi
done"""


@dataclass(frozen=True)
class NodeState:
    """A running node.

    Attributes:
        host_keys: The node's SSH host keys, as lines such as "ssh-ed25519 AAAA...".
        created: Whether this call of `Lab.up` created the node.
        started: Whether this call of `Lab.up` started the node.
    """

    name: str
    address: IPv4Address
    host_keys: tuple[str, ...]
    created: bool
    started: bool


class Lab:
    """The containers and networks of a cluster on this machine.

    Args:
        subnets: The subnet of each network, by its purpose: cluster, management, service or storage.
    """

    def __init__(
        self,
        name: str,
        engine: Engine,
        subnets: Mapping[str, IPv4Network],
        topology_path: str,
        image: str | None = None,
    ) -> None:
        self.name, self.engine, self.subnets, self.topology_path = name, engine, subnets, topology_path
        self.stock_image = image

    @staticmethod
    def names(engine: Engine) -> list[str]:
        """Return the labs on this machine, including incomplete ones."""
        nodes = {each.labels[plan.LAB] for each in engine.containers(plan.LAB)}
        return sorted(nodes | engine.network_labels(plan.LAB))

    def up(
        self,
        nodes: Sequence[LabNode],
        admin_user: str,
        authorized_key: str,
        notify: Notify,
        *,
        may_delete: bool = False,
    ) -> dict[str, NodeState]:
        """Create and start the nodes, and give admin_user access with authorized_key and sudo.

        Existing nodes are kept. Raises one ClusterError for all nodes that failed.

        Args:
            notify: Called with a node and a progress message, from several threads. The node is "" for messages
                about the whole lab.
            may_delete: Whether stopped nodes that cannot be started again may be re-created, losing their data.
                If false, NodesWithDataError is raised for such nodes.
        """
        plan.refuse_addresses(nodes, self.subnets)
        present = self._present()
        others = plan.from_other_topology(present.values(), self.topology_path)
        plan.refuse_foreign(self.name, others)
        if others:
            why = f"they belong to {others[0].labels.get(plan.TOPOLOGY)}, a lab with the same name"
            plan.require_consent(present, why, "give this cluster another `name`", agreed=may_delete)
            notify(
                "",
                f"removing stopped nodes of {others[0].labels.get(plan.TOPOLOGY)}, a lab with the same name",
            )
            present = self._remove(present, list(present))
        plan.refuse_moves(nodes, present)
        stopped = [each for each in present.values() if not each.running]
        if moved := [each for each in stopped if plan.is_moved(each, self.topology_path)]:
            path = moved[0].labels.get(plan.TOPOLOGY)
            notify(
                "", f"using the nodes of {path}, which no longer exists; to get new ones, run `cluster down` first"
            )
        bridges, present = self._ensure_networks(present, notify, may_delete=may_delete)
        for name in sorted(set(present) - {node.name for node in nodes}):
            notify(name, "no longer in the topology")

        plain = {suite: image.recipe(self.stock_image, suite) for suite in {node.suite for node in nodes}}
        recipes = {suite: (recipe, image.with_mariadb(recipe)) for suite, recipe in plain.items()}
        wanted = {node.name: recipes[node.suite][node.mariadb] for node in nodes}
        networks = {
            node.name: [(bridges[purpose], at) for purpose, at in node.addresses.items()] for node in nodes
        }
        steps = {
            node.name: plan.step_for(
                present.get(node.name),
                (bridge for bridge, _ in networks[node.name]),
            )
            for node in nodes
        }
        unusable = {name: present[name] for name, step in steps.items() if step is Step.RECREATE}
        why = "they lack a network of the topology, or the engine cannot start them"
        plan.require_consent(unusable, why, "restore `networks` in the topology", agreed=may_delete)
        needed = {wanted[name].reference: wanted[name] for name, step in steps.items() if step in CREATING}
        for recipe in needed.values():
            image.ensure_image(self.engine, recipe, lambda text: notify("", text))

        def bring_up(node: LabNode) -> NodeState:
            is_empty = node.name in present and present[node.name].state == plan.NEVER_STARTED
            step = self._apply(
                node, steps[node.name], wanted[node.name], networks[node.name], notify, is_empty=is_empty
            )
            access = (admin_user, authorized_key.strip())
            pid = present[node.name].pid if step is Step.KEEP else 0
            report = prepare_node(self.engine, self._container(node.name), node.name, node.address, access, pid)
            if not report.links_up:
                notify(node.name, "a network link was down; enabling it")
                self.link(node.name, up=True)
            await_sshd(self.engine, self._container(node.name), node.name, node.ssh_address)
            if report.failed_units:
                notify(node.name, f"started with failed units: {', '.join(report.failed_units)}")
            return NodeState(
                node.name,
                node.address,
                report.host_keys,
                created=step in CREATING,
                started=step is not Step.KEEP,
            )

        states = {state.name: state for state in _on_all(nodes, bring_up)}
        self._fix_hardware_addresses()
        return states

    def down(self, notify: Notify) -> list[str]:
        """Remove all containers, their anonymous volumes and the networks. Return the names of what was removed.

        The image is kept. Raises ClusterError if the lab was created from another topology file that still
        exists.
        """
        present = self._present()
        others = plan.from_other_topology(present.values(), self.topology_path)
        plan.refuse_foreign(self.name, others, even_stopped=True)
        for name in sorted(present):
            notify(name, "removing")
        removed = sorted(each.name for each in present.values())
        self._remove(present, list(present))
        return removed + network.remove_networks(self.engine, self.name)

    def remove(self, nodes: Sequence[str], notify: Notify) -> None:
        """Shut nodes down, so that databases leave their groups properly, and remove them with their volumes."""
        for name in nodes:
            notify(name, "removed with its data")
        self.engine.run("stop", "--time=30", *map(self._container, nodes), timeout=40 * len(nodes))
        self.engine.remove([self._container(name) for name in nodes])

    def states(self, nodes: Sequence[LabNode] = ()) -> dict[str, str]:
        """Return the state of each node from the engine: running, exited, paused, ...

        Raises ClusterError if the lab was created from another topology file, or if one of `nodes` exists with
        another address.
        """
        present = self._present()
        plan.refuse_foreign(self.name, plan.from_other_topology(present.values(), self.topology_path))
        plan.refuse_moves(nodes, present)
        return {name: each.state for name, each in sorted(present.items())}

    def exec(self, node: str, argv: Sequence[str], stdin: str | None = None, timeout: float = 60) -> Done:
        """Run a program as root on a node, and return the result."""
        return self.engine.exec(self._container(node), argv, stdin=stdin, timeout=timeout)

    def copy_to(self, node: str, files: Mapping[str, str], links: Mapping[str, str]) -> None:
        """Write files and symbolic links on a node, which may be stopped. For the arguments, see `archive`."""
        self.engine.run("cp", "-", f"{self._container(node)}:/", stdin=archive(files, links))

    def kill(self, node: str) -> None:
        """Kill all processes of a node, as in a power failure."""
        self.engine.run("kill", self._container(node))

    def start(self, node: str) -> None:
        """Start a killed node, and wait until it has booted."""
        address = IPv4Address(self._present()[node].labels[plan.ADDRESS])
        self.engine.run("start", self._container(node), timeout=120)
        self._fix_hardware_addresses()
        wait_booted(self.engine, self._container(node), node, address)

    def pause(self, node: str) -> None:
        """Freeze a node. It keeps its connections and does not answer."""
        self.engine.run("pause", self._container(node))

    def unpause(self, node: str) -> None:
        """Continue a frozen node."""
        self.engine.run("unpause", self._container(node))

    def link(self, node: str, up: bool, purpose: str = "") -> None:
        """Enable or disable the node's network links on the host. The node keeps its addresses.

        Args:
            purpose: The network whose link changes (cluster, management, service or storage); empty for all.
        """
        address = self._present()[node].labels.get(plan.address_label(purpose), "") if purpose else ""
        peers = self.exec(node, ["sh", "-c", LINKS, "links", address])
        if peers.returncode or not peers.stdout.split():
            raise ClusterError("the node's link was not found", where=node, why=command.error_text(peers))
        rows = command.run(["ip", "-oneline", "link", "show"], timeout=10).splitlines()
        names = [
            row.split()[1].split("@")[0].rstrip(":") for row in rows if row.split(":")[0] in peers.stdout.split()
        ]
        if not names:
            raise ClusterError(
                "the node's link was not found", where=node, why="no such interface on this machine"
            )
        for name in names:
            command.run([*(sudo_prefix() or ()), "ip", "link", "set", name, "up" if up else "down"], timeout=10)

    def _fix_hardware_addresses(self) -> None:
        """Pin this machine's MAC address in each network, so that it does not change when nodes stop."""
        for subnet in self.subnets.values():
            network.fix_hardware_address(subnet)

    def _present(self) -> dict[str, Container]:
        containers = self.engine.containers(f"{plan.LAB}={self.name}")
        return {container.labels.get(plan.NODE, container.name): container for container in containers}

    def _container(self, node: str) -> str:
        return f"{self.name}-{node}"

    def _remove(self, present: dict[str, Container], names: Sequence[str]) -> dict[str, Container]:
        """Remove the containers of these nodes. Return the other ones."""
        self.engine.remove([present[name].name for name in names])
        return {name: each for name, each in present.items() if name not in names}

    def _ensure_networks(
        self, present: dict[str, Container], notify: Notify, *, may_delete: bool
    ) -> tuple[dict[str, str], dict[str, Container]]:
        """Return the engine's names of the networks, and the remaining containers.

        If the existing networks differ from the topology, the containers are removed, which needs `may_delete`.
        """
        existing = network.find_networks(self.engine, self.name)
        existing_subnets = {purpose: bridge.subnets for purpose, bridge in existing.items()}
        if present and existing_subnets == {purpose: (str(subnet),) for purpose, subnet in self.subnets.items()}:
            return {purpose: bridge.name for purpose, bridge in existing.items()}, present
        if running := [name for name, each in present.items() if each.running]:
            shown = ", ".join(f"{purpose} {' '.join(subnets)}" for purpose, subnets in existing_subnets.items())
            wanted = ", ".join(f"{purpose} {subnet}" for purpose, subnet in self.subnets.items())
            raise ClusterError(
                f"the lab's networks differ from the topology ({wanted})",
                where=", ".join(running),
                why=f"running nodes use {shown or 'a network that no longer exists'}",
                hint="restore `network` and `networks` in the topology, or run `cluster down` first",
            )
        if present:
            why = "a network is missing or has another subnet than in the topology"
            plan.require_consent(present, why, "restore `network` and `networks`", agreed=may_delete)
            notify("", "a network is missing or has another subnet; re-creating the networks and stopped nodes")
            present = self._remove(present, list(present))
        network.remove_networks(self.engine, self.name)
        created = network.create_networks(self.engine, self.name, self.subnets)
        return {purpose: bridge.name for purpose, bridge in created.items()}, present

    def _apply(
        self,
        node: LabNode,
        step: Step,
        wanted: Recipe,
        networks: NetworkAddresses,
        notify: Notify,
        *,
        is_empty: bool,
    ) -> Step:
        """Execute the step for a node. Return the step that was done.

        A node that does not start is re-created only if it has never run (`is_empty`). Otherwise ClusterError is
        raised, because the node may have the only copy of some data.
        """
        container = self._container(node.name)
        if step is not Step.KEEP:
            notify(node.name, step.value)
        if step is Step.START:
            started = self.engine.attempt("start", container, timeout=120)
            if started.returncode != 0 and not self.engine.dialect.daemon:
                self.engine.attempt("container", "cleanup", container)  # frees an address that is still reserved
                started = self.engine.attempt("start", container, timeout=120)
            if started.returncode == 0:
                return step
            if not is_empty:
                raise ClusterError(
                    "the node does not start; it was not changed",
                    where=node.name,
                    why=command.error_text(started),
                    hint="solve the problem, then run `cluster up` again; to re-create the node without its data: "
                    f"cluster node replace {node.name}",
                )
            notify(node.name, f"does not start ({command.error_text(started)}); re-creating it")
            image.ensure_image(self.engine, wanted, lambda text: notify(node.name, text))
            step = Step.RECREATE
        if step is Step.UNPAUSE:
            self.engine.run("unpause", container)
        if step is Step.RECREATE:
            self.engine.remove([container])
        if step in CREATING:
            self._create(node, wanted.reference, networks)
        return step

    def _create(self, node: LabNode, reference: str, networks: NetworkAddresses) -> None:
        """Run a new node. Remove it if the engine fails."""
        labels = {
            plan.LAB: self.name,
            plan.NODE: node.name,
            **node.address_labels,
            plan.TOPOLOGY: self.topology_path,
            plan.IMAGE: reference,
        }
        flags = [
            *("--name", self._container(node.name), "--hostname", node.name),
            *(f"--label={key}={value}" for key, value in labels.items()),
            f"--env=container_uuid={uuid.uuid4()}",  # sets the machine-id
            "--volume=/var/log/journal",  # podman's default, a tmpfs, loses the journal on a kill
            *(f"--volume={folder}" for folder in VOLUMES.get(node.suite, ())),
            *self.engine.node_flags(unified=node.suite in UNIFIED, urgent=node.virtual_ips),
        ]
        try:
            hint = "if the address is in use: `cluster down`, then `cluster up`"
            self.engine.run_node(self._container(node.name), networks, [*flags, reference, "/sbin/init"], hint)
        except ClusterError:
            if node.name in self._present():  # a container that does not belong to the lab can have the same name
                self.engine.attempt("rm", "--force", "--volumes", self._container(node.name))
            raise


def _on_all(nodes: Sequence[LabNode], work: Callable[[LabNode], NodeState]) -> list[NodeState]:
    """Run `work` for all nodes in parallel. Raises one error for all failures, after all have ended."""
    with ThreadPoolExecutor(PARALLEL_NODES) as pool:
        futures = [(node, pool.submit(work, node)) for node in nodes]
    states, failures = [], []
    for node, future in futures:
        try:
            states.append(future.result())
        except ClusterError as failure:
            failures.append((node.name, failure))
    if not failures:
        return states
    name, first = next((each for each in failures if each[1].code == Exit.LOCKED), failures[0])
    if len(failures) == 1 or first.code == Exit.LOCKED:
        raise ClusterError(first.what, where=first.where or name, why=first.why, hint=first.hint, code=first.code)
    raise ClusterError(
        f"{len(failures)} of {len(nodes)} nodes did not start",
        where=", ".join(name for name, _ in failures),
        why="; ".join(f"{name}: {failure.what}: {failure.why}" for name, failure in failures),
        hint=first.hint,
    )
