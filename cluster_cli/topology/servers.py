"""Servers of backends, TLS to them, and their health checks."""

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
    """A server of a backend: on a node, or at an address outside of the cluster."""

    node: NodeName | None = Field(default=None, description="Node that runs the server.")
    address: ServerAddress | None = Field(
        default=None,
        description="Address or host name of a server that is not in this topology. A host name needs engine "
        "`haproxy`, which follows changes of the name in DNS.",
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
        "haproxy or `max_conns=100` for nginx.",
    )


class ServerTls(Model):
    """TLS between the load balancer and the servers."""

    name: HostName | None = Field(
        default=None,
        description="Name that the certificates of the servers must have. It is also sent to the servers (SNI). "
        "Required if `verify` is true.",
    )
    verify: bool = Field(default=True, description="Whether the certificates of the servers are verified.")
    authority: FilePath | None = Field(
        default=None,
        description="File with the certificate (PEM) of the CA that signed the certificates of the servers. "
        "Default: the CAs that the system trusts.",
    )


class Check(Model):
    """Health check of the servers of a backend."""

    type: Literal["http", "tcp", "none"] | None = Field(
        default=None,
        description="Type of the health check. Default: the `mode` of the backend, but `tcp` for gRPC.",
    )
    port: Port | None = Field(default=None, description="Port to check. Default: the port of the server.")
    path: UrlPath | None = Field(
        default=None,
        description="URL path that an HTTP check requests. Default: `health_path` of the entry under `web` that "
        "listens on the server's port, otherwise `/healthz`.",
    )
    host: HostName | None = Field(default=None, description="Host header of an HTTP check.")
    expect: Annotated[int, Field(ge=100, le=599, strict=True)] = Field(
        default=200, description="HTTP status of a healthy server."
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
