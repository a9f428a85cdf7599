"""Run a topology's nodes as containers on this machine. Each runs systemd, or a guest with its own kernel.

The lab's state is stored only in the labels of its containers and networks.
"""

import time
import uuid
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from functools import partial
from ipaddress import IPv4Address, IPv4Network
from pathlib import Path

from cluster_cli.base.errors import ClusterError, Exit
from cluster_cli.platforms import PLATFORMS
from cluster_cli.providers.containers import command, image, nesting, network, plan
from cluster_cli.providers.containers.archive import tar_archive
from cluster_cli.providers.containers.command import ProcessResult
from cluster_cli.providers.containers.controllers import processes as controllers
from cluster_cli.providers.containers.disk_files import make_disk_files
from cluster_cli.providers.containers.engine import Container, Engine, NetworkAddresses, sudo_prefix
from cluster_cli.providers.containers.guests import changes
from cluster_cli.providers.containers.guests import container as guests
from cluster_cli.providers.containers.node_setup import INIT_SCRIPT, prepare_node, wait_for_boot, wait_for_sshd
from cluster_cli.providers.containers.plan import LabNode, Step
from cluster_cli.providers.containers.recipe import Recipe
from cluster_cli.providers.interface import Machine, Note, Notify

PARALLEL_NODES = 8
PROGRESS_SECONDS = 10.0
SHUTDOWN_SECONDS = 120  # longer than the 90 s that systemd gives a service to stop
CREATE_STEPS = (Step.CREATE, Step.RECREATE)
# This script runs on a node. Each network link of a node is a pair of interfaces: one in the node and one on the
# host. For each link, the script prints the index of the interface on the host. If $1 is one of the node's
# addresses, only the link with that address is printed. A guest's container has the address as the link's alias.
PEER_LINKS_SCRIPT = r"""[ -z "$1" ] || set -- $(ip -4 -o address show to "$1" | awk '{print $2}') \
  $(grep -lxF "$1" /sys/class/net/*/ifalias | cut -d/ -f5)
for link in ${1:-eth0 eth1 eth2 eth3}; do
  if [ -e "/sys/class/net/$link/iflink" ]; then cat "/sys/class/net/$link/iflink"; fi
done"""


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
        bundle: Path | None = None,
        *,
        closed: bool = False,
    ) -> None:
        self.name, self.engine, self.subnets, self.topology_path = name, engine, subnets, topology_path
        self.base_image, self.bundle, self.closed = image, bundle, closed
        self._images: dict[str, str] = {}  # the images known to exist, by the reference of their recipe
        self._guest_images: dict[str, str] = {}  # the same for guests
        self._is_guest: dict[str, bool] = {}  # by node, from the last listing of the containers

    @staticmethod
    def names(engine: Engine) -> list[str]:
        """Return the labs on this machine, including incomplete ones."""
        lab_names = {container.labels[plan.LAB_LABEL] for container in engine.containers(plan.LAB_LABEL)}
        return sorted(lab_names | engine.network_labels(plan.LAB_LABEL))

    def up(
        self,
        nodes: Sequence[LabNode],
        admin_user: str,
        authorized_key: str,
        notify: Notify,
        *,
        may_delete: bool = False,
    ) -> dict[str, Machine]:
        """Create and start the nodes, and give `admin_user` sudo and SSH access with `authorized_key`.

        Existing nodes are kept. If nodes fail, a single ClusterError reports all of them.

        Args:
            notify: Called with a node and a progress message, from several threads. The node is "" for messages
                about the whole lab.
            may_delete: Whether to re-create stopped nodes that cannot be started again. Re-creating a node deletes
                its data. If `may_delete` is false, NodesWithDataError is raised for such nodes.
        """
        containers, existing_networks = self._containers_and_networks()
        foreign = plan.foreign_containers(containers.values(), self.topology_path)
        plan.refuse_foreign(self.name, foreign)
        if foreign:
            reason = f"they belong to {foreign[0].labels.get(plan.TOPOLOGY_LABEL)}, a lab with the same name"
            plan.require_consent(containers, reason, "give this cluster another `name`", agreed=may_delete)
            other_topology = foreign[0].labels.get(plan.TOPOLOGY_LABEL)
            notify(
                "",
                f"removing stopped nodes of {other_topology}, a lab with the same name",
            )
            containers = self._remove(containers, list(containers))
        plan.refuse_address_changes(nodes, containers)
        changes.check_nodes(nodes, containers, may_delete=may_delete)
        stopped = [container for container in containers.values() if not container.running]
        if moved := [container for container in stopped if plan.has_moved_topology(container, self.topology_path)]:
            path = moved[0].labels.get(plan.TOPOLOGY_LABEL)
            notify(
                "", f"reusing the nodes of {path}, which no longer exists; for new nodes, run `cluster down` first"
            )
        bridges, containers = self._ensure_networks(existing_networks, containers, notify, may_delete=may_delete)
        for name in sorted(set(containers) - {node.name for node in nodes}):
            notify(name, "no longer in the topology")

        networks = {
            node.name: [(bridges[purpose], ip) for purpose, ip in node.addresses.items()] for node in nodes
        }
        steps = {
            node.name: plan.step_for(
                containers.get(node.name),
                (bridge for bridge, _ in networks[node.name]),
            )
            for node in nodes
        }
        unusable = {name: containers[name] for name, step in steps.items() if step is Step.RECREATE}
        reason = "they lack a network of the topology, or the engine cannot start them"
        plan.require_consent(unusable, reason, "restore `networks` in the topology", agreed=may_delete)
        for node in nodes:
            if changes.is_other_kind(node, containers.get(node.name)) and not containers[node.name].running:
                steps[node.name] = Step.RECREATE  # `check_nodes` has required the consent
        recipes = self._recipes([node for node in nodes if steps[node.name] is not Step.KEEP])
        for node in nodes:
            if steps[node.name] in CREATE_STEPS:
                self.ensure_image(recipes[node.name], node.suite, notify, for_guest=bool(node.guest))

        def bring_up(node: LabNode) -> Machine:
            name, step = self._container_name(node.name), steps[node.name]
            kept = None if step in CREATE_STEPS else containers[node.name]
            is_guest = guests.is_guest(kept) if kept else bool(node.guest)
            if node.guest and step in (Step.START, *CREATE_STEPS):
                notify(node.name, Note(node.guest.explanation(has_kvm=guests.has_kvm(kept))))
            if node.guest and step is Step.START:
                self._copy_to_container(
                    node.name, {guests.NEW_SETTINGS: node.guest.settings(has_kvm=guests.has_kvm(kept))}, {}
                )
            if step is not Step.KEEP:
                is_empty = node.name in containers and containers[node.name].state == plan.NEVER_STARTED
                step = self._apply_step(
                    node, step, recipes[node.name], networks[node.name], notify, is_empty=is_empty
                )
            access = (admin_user, authorized_key.strip())
            pid = containers[node.name].pid if step is Step.KEEP else 0
            report = prepare_node(self.engine, name, node.name, node.address, access, pid, is_guest)
            make_disk_files(self.engine, name, node, pid)
            if not report.links_up:
                notify(node.name, "a network link was down; enabling it")
                self.set_link(node.name, up=True)
            if step is not Step.KEEP or not report.links_up:  # the stage `contact` tests all other nodes
                wait_for_sshd(self.engine, name, node.name, node.ssh_address, is_guest)
            if report.failed_units:
                notify(node.name, f"started with failed units: {', '.join(report.failed_units)}")
            mismatch = changes.mismatch(self.engine, node, kept) if kept and kept.running else None
            if kept and node.runs_containers:
                mismatch = mismatch or nesting.mismatch(node.name, kept)
            return Machine(node.address, report.host_keys, mismatch)

        machines = _on_all(nodes, bring_up, notify)
        self._is_guest = {}
        self._pin_mac_addresses()
        return machines

    def down(self, notify: Notify) -> list[str]:
        """Remove all containers, their anonymous volumes and the networks. Return the removed objects' names.

        The image is kept. Raises ClusterError if the lab was created from another topology file that still
        exists.
        """
        containers = self._existing_containers()
        foreign = plan.foreign_containers(containers.values(), self.topology_path)
        plan.refuse_foreign(self.name, foreign, include_stopped=True)
        controllers.stop(self.name)
        for name in sorted(containers):
            notify(name, "removing")
        removed = sorted(container.name for container in containers.values())
        self._remove(containers, list(containers))
        return removed + network.remove_networks(self.engine, self.name)

    def stop(self, notify: Notify, last: str = "") -> list[str]:
        """Shut down all running nodes, and keep their containers. Return the names of these nodes.

        The nodes stop at the same time, so that none of them takes over the work of another. Only the node
        `last` waits for the others.
        """
        controllers.stop(self.name)  # or else fencing could start a node again
        containers = self._existing_containers()
        running = sorted(name for name, container in containers.items() if container.running)

        def shut_down(name: str) -> None:
            notify(name, "shutting down")
            if containers[name].state == "paused":
                self.unpause(name)
            deadline = time.monotonic() + SHUTDOWN_SECONDS
            self.engine.run(
                "stop", f"--time={SHUTDOWN_SECONDS}", containers[name].name, timeout=2 * SHUTDOWN_SECONDS
            )
            if time.monotonic() > deadline:
                notify(name, f"killed, because it did not shut down within {SHUTDOWN_SECONDS} s")

        with ThreadPoolExecutor(len(running) or 1) as pool:
            list(pool.map(shut_down, [name for name in running if name != last]))
        if last in running:
            shut_down(last)
        return running

    def remove(self, nodes: Sequence[str], notify: Notify) -> None:
        """Remove nodes and their volumes. The nodes are shut down first, so that databases leave their groups."""
        for name in nodes:
            notify(name, "removed with its data")
        self.engine.run("stop", "--time=30", *map(self._container_name, nodes), timeout=40 * len(nodes))
        self.engine.remove([self._container_name(name) for name in nodes])

    def states(self, nodes: Sequence[LabNode] = ()) -> dict[str, str]:
        """Return the state of each node from the engine: running, exited, paused, ...

        Raises ClusterError if the lab was created from another topology file, or if the container of one of
        `nodes` has a different address than the topology specifies.
        """
        containers = self._existing_containers()
        plan.refuse_foreign(self.name, plan.foreign_containers(containers.values(), self.topology_path))
        plan.refuse_address_changes(nodes, containers)
        return {name: container.state for name, container in sorted(containers.items())}

    def exec(self, node: str, argv: Sequence[str], stdin: str | None = None, timeout: float = 60) -> ProcessResult:
        """Run a program as root on a node, and return the result."""
        if self._has_own_kernel(node):
            argv, timeout = guests.in_guest(argv, timeout), 2 * timeout
        return self.engine.exec(self._container_name(node), argv, stdin=stdin, timeout=timeout)

    def copy_to(self, node: str, files: Mapping[str, str], links: Mapping[str, str]) -> None:
        """Write files and symbolic links on a running or stopped node. `tar_archive` explains the arguments."""
        if not self._has_own_kernel(node):
            self._copy_to_container(node, files, links)
            return
        in_inbox = ({guests.INBOX + path: text for path, text in paths.items()} for paths in (files, links))
        self._copy_to_container(node, *in_inbox)  # the guest gets these files whenever it is started
        if self.states().get(node) == "running":
            result = self.exec(node, ["tar", "--extract", "--directory=/"], stdin=tar_archive(files, links))
            if result.returncode and self.states().get(node) == "running":
                raise ClusterError(
                    "files could not be copied to the node", where=node, why=command.error_text(result)
                )

    def kill(self, node: str) -> None:
        """Kill all processes of a node, as in a power failure."""
        self.engine.run("kill", self._container_name(node))

    def start(self, node: str) -> None:
        """Start a killed node, and wait until it has booted."""
        address = IPv4Address(self._existing_containers()[node].labels[plan.ADDRESS_LABEL])
        self._release_network(node)
        self.engine.run("start", self._container_name(node), timeout=120)
        self._pin_mac_addresses()
        wait_for_boot(self.engine, self._container_name(node), node, address, self._has_own_kernel(node))

    def pause(self, node: str) -> None:
        """Freeze a node. Its connections stay open, but it does not respond."""
        self.engine.run("pause", self._container_name(node))

    def unpause(self, node: str) -> None:
        """Resume a frozen node."""
        self.engine.run("unpause", self._container_name(node))

    def set_link(self, node: str, up: bool, purpose: str = "") -> None:
        """Enable or disable the host's end of the node's network links. The node keeps its addresses.

        Args:
            purpose: The network whose link changes (cluster, management, service or storage). If it is
                empty, all links change.
        """
        address = self._existing_containers()[node].labels.get(plan.address_label(purpose), "") if purpose else ""
        peers = self.engine.exec(self._container_name(node), ["sh", "-c", PEER_LINKS_SCRIPT, "links", address])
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

    def ensure_image(self, recipe: Recipe, suite: str, notify: Notify, *, for_guest: bool) -> None:
        """Build the recipe's image if it is missing, and with `for_guest` also the guests' image on top of it."""
        key, tell = recipe.reference, partial(notify, "")
        if key in (known := self._guest_images if for_guest else self._images):
            return
        if self.bundle:
            from cluster_cli.providers.containers.bundled_images import kind_of, load

            known[key] = load(self.engine, self.bundle, kind_of(recipe, for_guest=for_guest), tell)
            return
        if key not in self._images:
            self._images[key] = image.ensure_image(self.engine, recipe, tell)
        if for_guest:
            from cluster_cli.providers.containers.guests.image import ensure_image

            self._guest_images[key] = ensure_image(self.engine, self._images[key], PLATFORMS[suite], tell)

    def _has_own_kernel(self, node: str) -> bool:
        if node not in self._is_guest:
            self._existing_containers()
        return self._is_guest.get(node, False)

    def _copy_to_container(self, node: str, files: Mapping[str, str], links: Mapping[str, str]) -> None:
        self.engine.run("cp", "-", f"{self._container_name(node)}:/", stdin=tar_archive(files, links))

    def _pin_mac_addresses(self) -> None:
        """Pin this machine's MAC address in each network, so that the address does not change when nodes stop."""
        for subnet in self.subnets.values():
            network.pin_mac_address(subnet)

    def _existing_containers(self) -> dict[str, Container]:
        containers = self.engine.containers(f"{plan.LAB_LABEL}={self.name}")
        by_node = {container.labels.get(plan.NODE_LABEL, container.name): container for container in containers}
        self._is_guest = {node: guests.is_guest(container) for node, container in by_node.items()}
        return by_node

    def _containers_and_networks(self) -> tuple[dict[str, Container], dict[str, network.Bridge]]:
        """Return the existing containers by node, and the networks by purpose. The two queries run in parallel."""
        with ThreadPoolExecutor(1) as pool:
            networks = pool.submit(network.find_networks, self.engine, self.name)
            return self._existing_containers(), networks.result()

    def _container_name(self, node: str) -> str:
        return f"{self.name}-{node}"

    def _remove(self, containers: dict[str, Container], names: Sequence[str]) -> dict[str, Container]:
        """Remove the containers of these nodes. Return the remaining containers."""
        self.engine.remove([containers[name].name for name in names])
        return {name: container for name, container in containers.items() if name not in names}

    def _ensure_networks(
        self,
        existing: Mapping[str, network.Bridge],
        containers: dict[str, Container],
        notify: Notify,
        *,
        may_delete: bool,
    ) -> tuple[dict[str, str], dict[str, Container]]:
        """Create the networks if necessary. Return their names in the engine, and the remaining containers.

        If the existing networks differ from the topology, the containers are removed. This requires `may_delete`.
        """
        existing_subnets = {purpose: bridge.subnets for purpose, bridge in existing.items()}
        if containers and existing_subnets == {
            purpose: (str(subnet),) for purpose, subnet in self.subnets.items()
        }:
            return {purpose: bridge.name for purpose, bridge in existing.items()}, containers
        if running := [name for name, container in containers.items() if container.running]:
            current_text = ", ".join(
                f"{purpose} {' '.join(subnets)}" for purpose, subnets in existing_subnets.items()
            )
            wanted_text = ", ".join(f"{purpose} {subnet}" for purpose, subnet in self.subnets.items())
            raise ClusterError(
                f"the lab's networks differ from the topology ({wanted_text})",
                where=", ".join(running),
                why=f"running nodes use {current_text or 'a network that no longer exists'}",
                hint="restore `network` and `networks` in the topology, or run `cluster down` first",
            )
        if containers:
            reason = "a network is missing, or its subnet differs from the topology"
            plan.require_consent(containers, reason, "restore `network` and `networks`", agreed=may_delete)
            notify(
                "", "a network is missing or has a different subnet; re-creating the networks and stopped nodes"
            )
            containers = self._remove(containers, list(containers))
        network.remove_networks(self.engine, self.name)
        created = network.create_networks(self.engine, self.name, self.subnets, closed=self.closed)
        return {purpose: bridge.name for purpose, bridge in created.items()}, containers

    def _recipes(self, nodes: Sequence[LabNode]) -> dict[str, Recipe]:
        """Return the recipe of each node's image, by the node's name."""
        plain = {suite: image.make_recipe(self.base_image, suite) for suite in {node.suite for node in nodes}}
        return {
            node.name: image.with_mariadb(plain[node.suite]) if node.has_mariadb else plain[node.suite]
            for node in nodes
        }

    def _apply_step(
        self,
        node: LabNode,
        step: Step,
        recipe: Recipe,
        networks: NetworkAddresses,
        notify: Notify,
        *,
        is_empty: bool,
    ) -> Step:
        """Execute the planned step for a node. Return the step that was actually executed.

        A node that does not start is re-created only if it has never run (`is_empty`). Otherwise ClusterError is
        raised, because the node may have the only copy of some data.
        """
        container = self._container_name(node.name)
        notify(node.name, step.value)
        if step is Step.START:
            self._release_network(node.name)
            result = self.engine.run_unchecked("start", container, timeout=120)
            if result.returncode == 0:
                return step
            if not is_empty:
                raise ClusterError(
                    "the node failed to start; it was not changed",
                    where=node.name,
                    why=command.error_text(result),
                    hint="solve the problem, then run `cluster up` again; to re-create the node without its data: "
                    f"cluster node replace {node.name}",
                )
            notify(node.name, f"failed to start ({command.error_text(result)}); re-creating it")
            self.ensure_image(recipe, node.suite, notify, for_guest=bool(node.guest))
            step = Step.RECREATE
        if step is Step.UNPAUSE:
            self.engine.run("unpause", container)
        if step is Step.RECREATE:
            self.engine.remove([container])
        if step in CREATE_STEPS:
            self._create(node, (self._guest_images if node.guest else self._images)[recipe.reference], networks)
        return step

    def _release_network(self, node: str) -> None:
        """Remove what is left of a stopped node's network.

        podman does that a moment after the node has stopped, or never. Until then the address stays reserved, and
        a start would reuse the namespace, with its virtual IPs, its firewall and a guest's bridges.
        """
        if not self.engine.dialect.needs_daemon:
            self.engine.run_unchecked("container", "cleanup", self._container_name(node))

    def _create(self, node: LabNode, reference: str, networks: NetworkAddresses) -> None:
        """Create and start a node's container. If that fails, remove the container."""
        labels = {
            plan.LAB_LABEL: self.name,
            plan.NODE_LABEL: node.name,
            **node.address_labels,
            plan.TOPOLOGY_LABEL: self.topology_path,
            plan.IMAGE_LABEL: reference,
        }
        flags = [
            *("--name", self._container_name(node.name), "--hostname", node.name),
            *(f"--label={key}={value}" for key, value in labels.items()),
            f"--env=container_uuid={uuid.uuid4()}",  # sets the machine-id
            "--volume=/var/log/journal",  # podman's default, a tmpfs, would lose the journal if the node is killed
            *(f"--volume={folder}" for folder in PLATFORMS[node.suite].image.volumes),
            *self.engine.node_flags(
                unified=PLATFORMS[node.suite].image.needs_cgroup_v2,
                high_priority=node.holds_virtual_ips or node.runs_containers or bool(node.guest),
            ),
            *(guests.flags(node.guest, kvm=guests.has_kvm()) if node.guest else ()),
        ]
        init = guests.START_COMMAND if node.guest else ("sh", "-c", INIT_SCRIPT)
        if node.runs_containers:
            flags, init = nesting.flags(self.engine.dialect, flags), nesting.START_COMMAND
        try:
            hint = "if the address is in use, run `cluster down`, then `cluster up`"
            self.engine.run_node(self._container_name(node.name), networks, [*flags, reference, *init], hint)
        except ClusterError:
            if (
                node.name in self._existing_containers()
            ):  # never remove a container of the same name outside the lab
                self.engine.run_unchecked("rm", "--force", "--volumes", self._container_name(node.name))
            raise


def _on_all(nodes: Sequence[LabNode], work: Callable[[LabNode], Machine], notify: Notify) -> dict[str, Machine]:
    """Run `work` for all nodes in parallel. When all calls have finished, raise one error for all failures."""
    with ThreadPoolExecutor(PARALLEL_NODES) as pool:
        futures = [(node, pool.submit(work, node)) for node in nodes]
        while pending := wait([future for _, future in futures], PROGRESS_SECONDS).not_done:
            notify("", f"waiting for {', '.join(node.name for node, future in futures if future in pending)}")
    machines, failures = {}, []
    for node, future in futures:
        try:
            machines[node.name] = future.result()
        except ClusterError as failure:
            failures.append((node.name, failure))
    if not failures:
        return machines
    name, first_error = next((entry for entry in failures if entry[1].code == Exit.LOCKED), failures[0])
    if len(failures) == 1 or first_error.code == Exit.LOCKED:
        raise ClusterError(
            first_error.what,
            where=first_error.where or name,
            why=first_error.why,
            hint=first_error.hint,
            code=first_error.code,
        )
    raise ClusterError(
        f"{len(failures)} of {len(nodes)} nodes did not start",
        where=", ".join(name for name, _ in failures),
        why="; ".join(f"{name}: {failure.what}: {failure.why}" for name, failure in failures),
        hint=first_error.hint,
    )
