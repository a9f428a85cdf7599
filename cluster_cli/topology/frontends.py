"""Define load balancer frontends (the ports that clients connect to), with their certificates and routes."""

from typing import Annotated, Literal

from pydantic import Field

from cluster_cli.topology.base import Model
from cluster_cli.topology.fields import AnyAddress, ConfigLines, FilePath, Name, NamePattern, Port, Rate, UrlPath
from cluster_cli.topology.path_types import TlsKey


class ServerCertificate(Model):
    """A frontend's certificate. It comes from the cluster's CA, from an ACME service, or from your own file."""

    names: tuple[NamePattern, ...] = Field(
        default=(),
        description="Host names for which the certificate is valid, such as `shop.example.com` or "
        "`*.example.com`. The certificate always includes the names and addresses of the node and of the virtual "
        "IPs.",
    )
    certificate: FilePath | None = Field(
        default=None,
        description="File with your own certificate and its chain (PEM). It is used instead of a certificate from "
        "the cluster's CA.",
    )
    key: TlsKey | None = Field(
        default=None,
        description="File with the private key (PEM) for `certificate`. The file can be unencrypted, or encrypted "
        "with ansible-vault.",
    )
    acme: bool = Field(
        default=False, description="Whether the certificate comes from the ACME service in section `certificates`."
    )


class Tls(ServerCertificate):
    """TLS settings of a frontend."""

    certificates: tuple[ServerCertificate, ...] = Field(
        default=(),
        description="Additional certificates. A client gets the certificate that matches the host name it "
        "requests (SNI). If none matches, the client gets the main certificate, which is defined by the other "
        "fields of `tls`.",
    )
    minimum: Literal["1.2", "1.3"] = Field(default="1.2", description="Minimum TLS version.")

    @property
    def all_certificates(self) -> tuple[ServerCertificate, ...]:
        """Return all certificates. The first is the default, which is used if no other matches the host name."""
        return (self, *self.certificates)


class Route(Model):
    """A rule that sends the requests for certain hosts and paths to a specific backend."""

    hosts: Annotated[tuple[NamePattern, ...], Field(min_length=1)] | None = Field(
        default=None,
        description="Host names that the route matches, for example `api.example.com` or `*.example.com`. In mode "
        "`tcp`, they are compared with the name that the client sends with TLS (SNI). Default: all hosts.",
    )
    paths: Annotated[tuple[UrlPath, ...], Field(min_length=1)] | None = Field(
        default=None,
        description="Path prefixes that the route matches. For example, `/api` matches `/api` and `/api/v1`, but "
        "not `/apis`. Default: all paths.",
    )
    whole_segments: bool = Field(
        default=True,
        description="Whether `paths` match only whole segments. If false, `/api` also matches `/apis` and "
        "`/api.php`, as a `location` of nginx does.",
    )
    backend: Name = Field(description="Backend that receives the requests.")


class Frontend(Model):
    """A port that clients connect to."""

    bind: Port = Field(description="Port to listen on.")
    address: AnyAddress | None = Field(
        default=None, description="Virtual IP to listen on. Default: all addresses."
    )
    mode: Literal["http", "tcp", "udp"] = Field(
        default="http",
        description="`http` balances HTTP requests, and `tcp` balances TCP connections. `udp` needs engine `lvs`.",
    )
    backend: Name | None = Field(
        default=None, description="Backend that receives the traffic that matches none of the `routes`."
    )
    redirect: Name | None = Field(
        default=None,
        description="Name of a TLS frontend to which clients are redirected. Set this field instead of `backend`. "
        "If the TLS frontend is on port 443, it also sends an HSTS header, so that browsers always use TLS. "
        "Requests that match one of the `routes` are not redirected.",
    )
    routes: tuple[Route, ...] = Field(
        default=(),
        description="Backends for certain hosts and paths. The order of the list does not matter. If several "
        "routes match, the route with the most specific host wins. In a tie, the longest path wins.",
    )
    tls: Tls | None = Field(
        default=None,
        description="TLS settings. With an empty map (`{}`), the frontend uses a certificate from the cluster's "
        "CA. Default: no TLS.",
    )
    limit: Rate | None = Field(
        default=None,
        description="Maximum rate of requests from one client address, for example `100/10s`. Requests above this "
        "rate get status 429. In mode `tcp`, the limit applies to new connections.",
    )
    accept_proxy: bool = Field(
        default=False,
        description="Whether clients are other proxies that begin each connection with the PROXY protocol. "
        "If true, connections without a PROXY header are refused.",
    )
    forwarded_headers: bool = Field(
        default=True,
        description="Whether the load balancer adds the client's address to `X-Forwarded-For`, and sets "
        "`X-Forwarded-Proto`. If false, servers get these headers as the client sent them. Only in mode `http`.",
    )
    config: ConfigLines | None = Field(
        default=None,
        description="Your own configuration lines for the frontend. They are added to its section in haproxy.cfg, "
        "or to its `server` blocks in nginx.conf. haproxy or nginx checks the lines before they are used. With "
        "engine `lvs`, they are added to keepalived's `virtual_server` blocks.",
    )
