"""The life cycle that every provider of virtual machines goes through, on a platform whose machines do not boot.

Nothing connects to the machines' addresses: the waits for SSH are left out, and any other SSH connection goes to
a jump host on a port of 127.0.0.1 that the test holds closed.
"""

import json
import socket
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner, Result

from cluster_cli.base.errors import ClusterError
from cluster_cli.base.keys import hexadecimal_key
from cluster_cli.commands.main import cluster
from cluster_cli.commands.session import Session
from cluster_cli.contract.secret_names import MACHINE_OWNER
from cluster_cli.providers.interface import Notify
from cluster_cli.providers.lifecycle import start_nodes
from cluster_cli.providers.loading import open_provider
from cluster_cli.providers.traits import PROVIDERS
from cluster_cli.providers.virtual.guests import Guests, HostKeys
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.store import Secrets
from tests.unit.providers.fake import HOST_KEY

NODES = {"web1": {"address": "10.89.195.11"}, "web2": {"address": "10.89.195.12"}}
THIRD = {"web3": {"address": "10.89.195.13"}}


class SilentGuests(Guests):
    """Machines that are taken to have booted."""

    def wait_for_ssh(self, node: str, address: str) -> None:
        pass

    def first_contact(self, _node: str, _address: str, reported: Callable[[], HostKeys], _: Notify) -> HostKeys:
        return reported() or (HOST_KEY,)


class Unbooted:
    """Mixed into a provider, this class leaves out the waits for SSH."""

    def __init__(self, workspace: Workspace) -> None:
        super().__init__(workspace)  # type: ignore[call-arg]
        self.guests = SilentGuests(workspace)


@dataclass
class Site:
    """A cluster named shop. `topology` is the content of its file, and `messages` are those of the last `up`."""

    folder: Path
    topology: dict[str, Any]
    messages: list[str] = field(default_factory=list)

    @property
    def workspace(self) -> Workspace:
        self.folder.mkdir(exist_ok=True)
        (self.folder / "topology.yml").write_text(json.dumps(self.topology, indent=1))
        return Workspace.open(self.folder)

    @property
    def provider(self) -> Any:
        return open_provider(self.workspace)

    def add_secret(self, name: str, value: str) -> None:
        Secrets.open(self.workspace.paths.secrets, "shop").ensure(name, lambda: value)

    def set_nodes(self, nodes: Mapping[str, Any]) -> None:
        self.topology |= {"nodes": dict(nodes), "web": {"shop": {"nodes": list(nodes)}}}

    def up(self, *, may_delete: bool = False) -> None:
        """Run the first stage of `up`."""
        self.add_secret(MACHINE_OWNER, hexadecimal_key())
        self.messages.clear()
        start_nodes(self.workspace, lambda _node, text: self.messages.append(text), may_delete=may_delete)

    def command(self, *words: str, typed: str = "") -> Result:
        return CliRunner().invoke(
            cluster, [*words, "-C", str(self.workspace.paths.topology)], typed, obj=Session()
        )


@contextmanager
def open_site(folder: Path, provider: str, implementation: type, settings: object, image: str) -> Iterator[Site]:
    """Yield a cluster without machines, whose provider is the class `implementation`."""
    with pytest.MonkeyPatch.context() as patch, socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        patch.setenv("XDG_STATE_HOME", str(folder / "state"))
        patch.setenv("XDG_CONFIG_HOME", str(folder / "config"))
        patch.setattr(Unbooted, "under_test", implementation, raising=False)
        traits = replace(PROVIDERS[provider], implementation=f"{__name__}:Unbooted.under_test")
        patch.setitem(PROVIDERS, provider, traits)
        topology = {
            "name": "shop",
            "provider": provider,
            provider: settings,
            "network": {"subnet": "10.89.195.0/24"},
            "ssh": {"jump": f"127.0.0.1:{closed.getsockname()[1]}"},
            "node_defaults": {"machine": {"image": image, "cpus": 3, "memory": "1g", "disk": "30g"}},
        }
        site = Site(folder / "shop", topology)
        site.set_nodes(NODES)
        yield site


def live_through(site: Site, machines: Callable[[], dict[str, object]]) -> None:
    """Plan, create, repeat, add, replace, remove and destroy.

    Args:
        machines: Asks the platform itself for its machines. The value changes when a machine is made anew.
    """
    plan = json.loads(site.command("plan", "-o", "json").stdout)
    assert ([change["action"] for change in plan["changes"]], machines()) == (["create node"] * 2, {})

    site.up()
    first = machines()
    assert set(first) == {"shop-web1", "shop-web2"}
    assert site.provider.states() == {"web1": "running", "web2": "running"}

    site.up()
    assert (machines(), site.messages, site.provider.other_changes()) == (first, [], [])

    site.topology["node_defaults"]["machine"]["cpus"] = 4
    site.set_nodes(NODES | THIRD)
    site.up()
    second = machines()
    assert second == first | {"shop-web3": second["shop-web3"]}
    assert "keeps cpus: 3; to apply `machine`: cluster node replace web1" in site.messages

    site.provider.check_replacement("web2")
    site.provider.remove(["web2"], print)
    assert "10.89.195.12" not in site.workspace.paths.known_hosts.read_text()
    site.up()
    assert [name for name, machine in machines().items() if machine != second[name]] == ["shop-web2"]

    site.set_nodes(NODES | {"web3": {"address": "10.89.195.99"}})
    with pytest.raises(ClusterError, match="address of an existing node cannot be changed"):
        site.up()

    site.set_nodes(NODES)
    site.up()
    assert "shop-web3" in machines(), "a machine was deleted only because it left the topology"
    site.provider.remove(["web3"], print)
    assert set(machines()) == {"shop-web1", "shop-web2"}

    assert (site.command("down", typed="yes\n").exit_code != 0, len(machines())) == (True, 2)
    done = site.command("down", typed="shop\n")
    assert (done.exit_code, machines()) == (0, {}), (done.output, done.exception)


def refuse_namesake(site: Site, machines: Callable[[], dict[str, object]]) -> None:
    """Check that another cluster of the same name neither adopts nor deletes this one's machines."""
    site.up()
    before, other = machines(), Site(site.folder.with_name("other"), site.topology)
    for name, entry in Secrets.open(site.workspace.paths.secrets, "shop").entries().items():
        if name != MACHINE_OWNER:
            other.add_secret(name, entry.value)
    with pytest.raises(ClusterError, match="shop-web1 exists, and this cluster did not create it"):
        other.up()
    other.provider.remove(["web1"], print)
    assert (other.provider.destroy(print), machines()) == ([], before)


def switch_power(site: Site) -> None:
    """Check the power switch, and that `up` starts a machine that is off."""
    site.up()
    site.provider.power_off("web1")
    assert site.provider.states()["web1"] == "off"
    site.provider.power_on("web1")
    assert sorted(site.provider.shut_down(print)) == ["web1", "web2"]
    site.up()
    assert set(site.provider.states().values()) == {"running"}
