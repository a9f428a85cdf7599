"""Blackbox probes of the frontends: monitoring nodes connect to each frontend as a client would."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass
from typing import Any

from cluster_cli.contract.certificate_files import CA_FILE
from cluster_cli.topology.addresses import ipv6_addresses, separate_addresses, separate_network, traffic_addresses
from cluster_cli.topology.backends import Backend
from cluster_cli.topology.fields import SECOND, IPAddress, host_port
from cluster_cli.topology.frontends import Frontend
from cluster_cli.topology.health_page import health_path
from cluster_cli.topology.load_balancers import LoadBalancer
from cluster_cli.topology.model import Topology

TIMEOUT_SECONDS = 5  # the timeout of a probe
PERMANENT_REDIRECT = 308  # haproxy and nginx redirect from HTTP to TLS with this status (RFC 9110 section 15.4.9)
NON_5XX_STATUSES = list(range(200, 500))
SAFETY_FACTOR = 1.5  # a safety factor, because the rates that Prometheus computes are estimates
Vars = dict[str, Any]


@dataclass(frozen=True)
class Probe:
    """A probe of one address of a frontend.

    Attributes:
        url: The URL to request, or "address:port" for a TCP frontend.
        module: The settings of the probe, as a module of the blackbox exporter.
    """

    balancer: str
    frontend: str
    address: IPAddress
    backend: str
    url: str
    module: Vars

    @property
    def name(self) -> str:
        """Return the name of the probe's module in the blackbox exporter."""
        return f"{self.balancer}-{self.frontend}-{self.address}"

    @property
    def uses_tls(self) -> bool:
        """Return whether the probe uses TLS."""
        return "tls_config" in self.module[self.module["prober"]]

    @property
    def labels(self) -> dict[str, str]:
        """Return the labels of the probe's metrics. The backend is labelled `proxy`, as in haproxy's metrics."""
        labels = {"balancer": self.balancer, "frontend": self.frontend, "address": str(self.address)}
        return labels | ({"proxy": self.backend} if self.backend else {})


def probes(topology: Topology) -> Iterator[Probe]:
    """Yield a probe for each address of each frontend."""
    for name, balancer in topology.load_balancers.items():
        for frontend_name, frontend in balancer.frontends.items():
            backend = balancer.backends.get(frontend.backend or "")
            if not can_be_probed(frontend, backend):
                continue
            for address in client_addresses(topology, balancer, frontend):
                url, module = probe_settings(topology, frontend, backend, address)
                yield Probe(name, frontend_name, address, frontend.backend or "", url, module)


def node_probes(topology: Topology, node: str) -> tuple[Probe, ...]:
    """Return the probes that a monitoring node runs. A node that is not in the `service` network runs none."""
    unreachable = separate_network(topology, "service") is not None and node not in separate_addresses(
        topology, "service"
    )
    versions = (4, 6) if node in ipv6_addresses(topology) else (4,)
    return () if unreachable else tuple(probe for probe in probes(topology) if probe.address.version in versions)


def client_addresses(topology: Topology, balancer: LoadBalancer, frontend: Frontend) -> tuple[IPAddress, ...]:
    """Return the addresses that clients use: the virtual IPs if there are any, else the nodes' addresses."""
    if frontend.address:
        return (frontend.address,)
    address_of = traffic_addresses(topology, "service")
    return tuple(vip.address for vip in balancer.virtual_ips) or tuple(address_of[node] for node in balancer.nodes)


def can_be_probed(frontend: Frontend, backend: Backend | None) -> bool:
    """Return whether the blackbox exporter can probe a frontend: not with UDP, gRPC or the PROXY protocol."""
    if frontend.mode == "udp" or frontend.accept_proxy or (backend and backend.protocol == "grpc"):
        return False
    return frontend.mode == "http" or accepts_empty_connections(backend)


def accepts_empty_connections(backend: Backend | None) -> bool:
    """Return whether the servers of a backend tolerate connections that close without sending data.

    A TCP probe opens such a connection. Not every server tolerates that: a database logs each one as a failed
    login (MariaDB's documentation, "log_warnings"). A server is assumed to tolerate such connections if the load
    balancer's health check already opens them.
    """
    return backend is not None and backend.check.type in (None, "tcp") and backend.check.port is None


def probe_settings(
    topology: Topology, frontend: Frontend, backend: Backend | None, address: IPAddress
) -> tuple[str, Vars]:
    """Return the URL and module of a probe (blackbox_exporter's documentation, "CONFIGURATION.md")."""
    family = {"preferred_ip_protocol": f"ip{address.version}"}
    tls = {"tls_config": tls_settings(frontend, address)} if frontend.tls else {}
    if frontend.mode == "tcp":
        module = {**family, **({"tls": True} if tls else {}), **tls}
        return host_port(address, frontend.bind), {
            "prober": "tcp",
            "timeout": f"{TIMEOUT_SECONDS}s",
            "tcp": module,
        }
    path, host, statuses = health_request(topology, frontend, backend)
    module = {**family, "follow_redirects": False, "valid_status_codes": statuses, **tls}
    headers = {"headers": {"Host": host}} if host else {}
    scheme = "https" if frontend.tls else "http"
    url = f"{scheme}://{host_port(address, frontend.bind)}{path}"
    return url, {"prober": "http", "timeout": f"{TIMEOUT_SECONDS}s", "http": module | headers}


def health_request(topology: Topology, frontend: Frontend, backend: Backend | None) -> tuple[str, str, list[int]]:
    """Return (path, Host header, valid status codes) for a request to the backend's health page.

    If the backend has no health page, the probe requests "/". It then accepts any status except a server error,
    because the application's pages are unknown.
    """
    if frontend.redirect or backend is None:
        return "/", "", [PERMANENT_REDIRECT]
    check = backend.check
    if check.type in (None, "http") and check.port in (None, backend.port):
        return check.path or health_path(topology, backend), check.host or "", [check.expect]
    return "/", "", NON_5XX_STATUSES


def tls_settings(frontend: Frontend, address: IPAddress) -> Vars:
    """Return the TLS settings of a probe.

    A certificate from the cluster's CA is verified. For any other certificate, only the expiry date is monitored.
    """
    tls = frontend.tls
    if tls and (tls.certificate or tls.acme):
        return {"insecure_skip_verify": True}
    return {"ca_file": CA_FILE, "server_name": str(address)}


def max_probe_rate(topology: Topology) -> float:
    """Return the maximum number of requests per second that probes send to a backend.

    If a backend gets more requests than this, the excess must come from real clients.
    """
    monitoring = topology.monitoring
    if monitoring is None:
        return 0
    probes_by_backend = Counter(
        probe.backend for node in monitoring.nodes for probe in node_probes(topology, node) if probe.backend
    )
    return SAFETY_FACTOR * max(probes_by_backend.values(), default=0) * SECOND / monitoring.interval
