"""A run reports the services that it would replace on existing machines. Most replacements need consent."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from cluster_cli.base.errors import Exit
from cluster_cli.base.paths import ClusterPaths
from cluster_cli.contract.connection import Access
from cluster_cli.operations.existing.consent import Consent, ServicesInUseError, require_consent
from cluster_cli.operations.existing.replaced import ReplacedService
from cluster_cli.operations.existing.services import replaced
from cluster_cli.render.hosts import render
from cluster_cli.render.load import load

TOPOLOGY = """
name: office
provider: existing
network: {subnet: 10.0.0.0/24}
nodes:
  lb: {address: 10.0.0.11}
  app: {address: 10.0.0.12}
time: {servers: [lb]}
load_balancers:
  edge:
    nodes: [lb]
    frontends: {shop: {bind: 80, backend: shop}}
    backends: {shop: {nodes: [app], port: 80}}
web:
  shop: {nodes: [app]}
"""
NO_SERVICES: dict[str, Any] = {
    "sockets": [],
    "configs": {},
    "sites": {},
    "units": {},
    "firewalls": [],
    "filtered": False,
    "accepted": [],
}
STAGES = ("ssh_trust", "firewall", "ntp", "web", "load_balancer")
FindReplaced = Callable[..., list[ReplacedService]]


def socket(port: int, unit: str, **overrides: Any) -> dict[str, Any]:
    return {"protocol": "tcp", "port": port, "address": "", "process": unit, "unit": unit, **overrides}


@pytest.fixture
def found(tmp_path: Path) -> FindReplaced:
    """Return a function that lists the services that a run would replace on a node in the given state."""
    (tmp_path / "topology.yml").write_text(TOPOLOGY)
    topology = load(tmp_path / "topology.yml")
    inventory = render(topology, Access.from_paths(ClusterPaths(tmp_path / "topology.yml", "office")))

    def find_replaced(node: str, stages: tuple[str, ...] = STAGES, **state: Any) -> list[ReplacedService]:
        return list(replaced(topology, inventory, {node: {**NO_SERVICES, **state}}, stages))

    return find_replaced


def test_nothing_is_replaced_on_a_newly_installed_machine(found: FindReplaced) -> None:
    """SSH, DHCP and DNS clients, and Debian's time service need no consent."""
    sockets = [socket(22, "ssh"), socket(5355, "systemd-resolved"), socket(68, "dhclient", protocol="udp")]
    assert not found("lb", sockets=sockets, units={"systemd-timesyncd": True})


def test_a_replaced_configuration_is_reported_with_port_and_files(found: FindReplaced) -> None:
    """The first line names the service and the reason. The second line says how to keep the service."""
    config = "/etc/haproxy/haproxy.cfg"
    (replacement,) = found(
        "lb", sockets=[socket(8080, "haproxy")], configs={"haproxy": config}, units={"haproxy": True}
    )
    assert (replacement.ports, replacement.files, replacement.asks) == ((8080,), (config,), True)
    assert str(replacement) == (
        "lb: haproxy will stop using /etc/haproxy/haproxy.cfg (port 8080), "
        "because the cluster configures haproxy\n"
        "    to keep it: declare what it serves in `load_balancers.edge.frontends` and `backends`"
    )


def test_enabled_sites_are_reported(found: FindReplaced) -> None:
    """Files in sites-enabled are reported even if nginx.conf is unmodified, because nginx would ignore them."""
    site = "/etc/nginx/sites-enabled/blog"
    (replacement,) = found("app", sockets=[socket(80, "nginx")], sites={"nginx": [site]}, units={"nginx": True})
    assert (replacement.stage, replacement.files) == ("web", (site,))


def test_an_unused_configuration_is_ignored(found: FindReplaced) -> None:
    """A service that neither runs nor starts at boot is not reported, because it has no clients to lose."""
    assert not found("lb", configs={"haproxy": "/etc/haproxy/haproxy.cfg"})


def test_the_firewall_closes_ports_that_are_not_declared(found: FindReplaced) -> None:
    """The hint shows the line to add to the topology so that the port stays open."""
    (replacement,) = found(
        "lb", sockets=[socket(5432, "postgresql@15-main", address=address) for address in ("", "10.0.0.11")]
    )
    assert replacement.keep == "add to the topology: `firewall: {open: [{port: 5432, nodes: [lb]}]}`"
    assert not found("lb", sockets=[socket(5432, "postgresql@15-main")], filtered=True)
    assert not found("lb", stages=("web",), sockets=[socket(5432, "postgresql@15-main")])


def test_a_service_on_a_port_of_the_cluster_is_stopped(found: FindReplaced) -> None:
    """The service is reported only once. It is stopped before the cluster's own service is configured."""
    (replacement,) = found("lb", sockets=[socket(80, "nginx")], units={"nginx": True})
    assert replacement.stop_for_port == ("nginx.service", "/etc/haproxy/haproxy.cfg")
    assert "needs port 80" in replacement.consequence


def test_consent_is_remembered(found: FindReplaced) -> None:
    """The node stores an identifier (`key`) for each replacement that the user has accepted."""
    sockets = [socket(5432, "postgresql@15-main")]
    (replacement,) = found("lb", sockets=sockets)
    assert not found("lb", sockets=sockets, accepted=[replacement.key])


def test_replaced_time_settings_need_no_consent(found: FindReplaced) -> None:
    """Machines often come with other time servers, so replacing them needs no consent."""
    (replacement,) = found("lb", configs={"chrony": "/etc/chrony/chrony.conf"}, units={"chrony": True})
    assert not replacement.asks
    require_consent(Consent(), [replacement])


def test_without_consent_nothing_is_replaced(found: FindReplaced) -> None:
    """The error has its own exit code. It lists only the services that the user has not accepted yet."""
    first, second = found("lb", sockets=[socket(5432, "postgresql"), socket(25, "postfix")])
    with pytest.raises(ServicesInUseError, match="2 services in use") as refused:
        require_consent(Consent(), [first, second])
    assert refused.value.code == Exit.SERVICES_IN_USE == 6
    with pytest.raises(ServicesInUseError, match="a service in use") as refused:
        require_consent(Consent(shown=[first]), [first, second])
    assert refused.value.replaced == (second,)
    require_consent(Consent(everything=True), [first, second])


def test_the_port_of_an_undeclared_database_is_reported_as_closed(found: FindReplaced) -> None:
    """The firewall would close this port like any other undeclared port."""
    (closed,) = found("app", sockets=[socket(3306, "mariadb", process="mariadbd")])
    assert "will become unreachable on port 3306" in closed.consequence


def test_a_keepalived_outside_the_topology_needs_consent(found: FindReplaced) -> None:
    """Enabling the firewall needs consent if the machine runs a keepalived that the topology does not declare.

    The firewall would drop keepalived's VRRP advertisements, so two machines would hold the same virtual IPs.
    """
    (replacement,) = found("app", units={"keepalived": True})
    assert (replacement.service, replacement.stage, replacement.asks) == ("keepalived", "firewall", True)
    assert not found("app", units={"keepalived": False})
