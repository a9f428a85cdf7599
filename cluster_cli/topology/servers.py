"""Define backend servers, their TLS settings and their health checks."""

from typing import Annotated, Literal

from pydantic import Field

from cluster_cli.topology.base import Count, Model, Weight
from cluster_cli.topology.fields import (
    FilePath,
    HostName,
    Milliseconds,
    NodeName,
    Port,
    ServerAddress,
    ServerOptions,
    UrlPath,
)


class Server(Model):
    """A backend server. It runs on a node, or at an address outside the cluster."""

    node: NodeName | None = Field(default=None, description="Node that runs the server.")
    address: ServerAddress | None = Field(
        default=None,
        description="Address or host name of a server that is not in this topology. A host name requires the "
        "engine `haproxy`. When the name's DNS records change, haproxy uses the new address.",
    )
    port: Port | None = Field(default=None, description="Port of the server. Default: the port of the backend.")
    weight: Weight | None = Field(
        default=None,
        description="Weight of the server, which sets its share of the traffic. Default: the weight of its node, "
        "or 1 for a server outside the cluster.",
    )
    options: ServerOptions | None = Field(
        default=None,
        description="Your own parameters for the `server` line of this server, for example `maxconn 100` for "
        "haproxy or `max_conns=100` for nginx. For lvs, it is a line of the `real_server` block, such as "
        "`uthreshold 100`.",
    )


class ServerTls(Model):
    """TLS between a proxy and the servers behind it."""

    name: HostName | None = Field(
        default=None,
        description="Host name that the servers' certificates must have. It is also sent to the servers (SNI). "
        "Required if `verify` is true.",
    )
    verify: bool = Field(default=True, description="Whether the servers' certificates are verified.")
    authority: FilePath | None = Field(
        default=None,
        description="File with the certificate (PEM) of the CA that signed the servers' certificates. "
        "Default: the CAs that the system trusts.",
    )


class ClusterTls(ServerTls):
    """TLS to servers whose certificates come from the cluster's CA. Without `name`, they have their node's."""


class Check(Model):
    """Health check of a backend's servers."""

    type: Literal["http", "tcp", "udp", "none"] | None = Field(
        default=None,
        description="Type of the health check. Default: `tcp` for gRPC, otherwise the backend's `mode`. `udp` "
        "passes if the machine answers a ping, and does not refuse a datagram.",
    )
    port: Port | None = Field(default=None, description="Port to check. Default: the port of the server.")
    path: UrlPath | None = Field(
        default=None,
        description="URL path that an HTTP check requests. Default: `health_path` of the entry under `web` that "
        "listens on the server's port, or `/healthz` if there is no such entry.",
    )
    host: HostName | None = Field(default=None, description="Host header of an HTTP check.")
    expect: Annotated[int, Field(ge=100, le=599, strict=True)] = Field(
        default=200, description="HTTP status that a healthy server returns."
    )
    interval: Milliseconds = Field(default=1000, description="Interval between checks.")
    timeout: Milliseconds = Field(default=500, description="Timeout of a check.")
    fall: Count = Field(
        default=2, description="Number of consecutive failed checks after which a server is considered down."
    )
    rise: Count = Field(
        default=2,
        description="Number of consecutive successful checks after which a server is considered up again.",
    )
