"""A provider whose machines are entries of a dictionary. It stands for virtual machines in production."""
# ruff: noqa: ARG002, ARG004

from collections.abc import Sequence
from dataclasses import dataclass, field
from ipaddress import IPv4Address

from cluster_cli.base.outcome import NOT_RUN, Outcome
from cluster_cli.providers.interface import RUNNING, Check, Machine, Notify, Provider
from cluster_cli.providers.traits import Traits
from cluster_cli.topology.addresses import cluster_addresses

HOST_KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFakeFakeFakeFakeFakeFakeFakeFakeFakeFakeFak"
IMPLEMENTATION = "tests.unit.providers.fake:FakeProvider"
VIRTUAL_MACHINES = Traits(
    implementation=IMPLEMENTATION,
    creates_nodes=True,
    has_power_switch=True,
    assigns_addresses=True,
    sets_up_ssh=True,
)


@dataclass
class Hypervisor:
    """The machines. `addresses` overrides the topology's, and `answer` is the result of any program."""

    states: dict[str, str] = field(default_factory=dict)
    addresses: dict[str, IPv4Address] = field(default_factory=dict)
    answer: Outcome = NOT_RUN


class FakeProvider(Provider):
    hypervisor: Hypervisor  # set by the fixture of the same name

    @staticmethod
    def checks(name: str | None) -> list[Check]:
        return [Check("hypervisor", "ok", "answers")]

    def states(self, *, compare: bool = False) -> dict[str, str]:
        return dict(self.hypervisor.states)

    def create(self, authorized_key: str, notify: Notify, *, may_delete: bool) -> dict[str, Machine]:
        addresses = {**cluster_addresses(self.workspace.topology), **self.hypervisor.addresses}
        self.hypervisor.states |= dict.fromkeys(addresses, RUNNING)
        return {name: Machine(address, (HOST_KEY,)) for name, address in addresses.items()}

    def run(self, node: str, argv: Sequence[str]) -> Outcome:
        return self.hypervisor.answer

    def remove(self, nodes: Sequence[str], notify: Notify) -> None:
        for node in nodes:
            del self.hypervisor.states[node]

    def destroy(self, notify: Notify) -> list[str]:
        self.remove(names := list(self.states()), notify)
        return names

    def power_off(self, node: str) -> None:
        self.hypervisor.states[node] = "off"

    def power_on(self, node: str) -> None:
        self.hypervisor.states[node] = RUNNING

    def build_images(self, nodes: Sequence[str], release: str | None) -> None:
        pass
