"""Backends of load balancers: servers, balancing, health checks and timeouts."""

from typing import Annotated, Literal

from pydantic import Field

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import HOUR, ConfigLines, FilePath, Milliseconds, Name, NodeKey, Port
from cluster_cli.topology.servers import Check, Server, ServerTls

Scheduler = Literal["rr", "wrr", "lc", "wlc", "sed", "nq", "sh", "mh", "dh", "lblc", "lblcr", "fo", "ovf"]
LOAD_AGENT_PORT = 9210


class FollowLoad(Model):
    """Weights that follow the servers' load."""

    min_percent: Annotated[int, Field(ge=1, le=99, strict=True)] = Field(
        default=5, description="Percentage of its weight that a server keeps, however busy it is."
    )


class Backend(Model):
    """The servers behind a frontend."""

    nodes: NodeList = Field(
        default=(),
        description="Nodes that each run one server of the backend. Each server is named after its node.",
    )
    port: Port = Field(description="Port of the servers.")
    servers: dict[Name, Server] = Field(
        default={},
        description="Additional servers, by name. Use this for a server with its own port or weight, for several "
        "servers on one node, or for a server outside the cluster.",
    )
    backup: tuple[NodeKey, ...] = Field(
        default=(), description="Servers that get traffic only while all others are down."
    )
    mode: Literal["http", "tcp", "udp"] = Field(
        default="http",
        description="Whether HTTP requests, TCP connections or UDP clients are balanced. The frontends that use "
        "this backend must have the same mode. `udp` needs engine `lvs`, which balances connections also in mode "
        "`http`.",
    )
    forwarding: Literal["direct", "nat", "tunnel"] = Field(
        default="direct",
        description="How packets reach the servers: by direct routing, with translated addresses, or in an "
        "IP-in-IP tunnel. Only with `nat` do replies pass the load balancer. Only with engine `lvs`.",
    )
    protocol: Literal["http/1.1", "h2", "grpc"] = Field(
        default="http/1.1",
        description="Protocol that the servers speak. Only in mode `http`. `h2` is HTTP/2, which needs engine "
        "`haproxy`.",
    )
    tls: ServerTls | None = Field(
        default=None, description="TLS settings for connections to the servers. Default: no TLS."
    )
    balance: Literal["roundrobin", "leastconn", "source"] = Field(
        default="roundrobin",
        description="Balancing algorithm. `roundrobin` uses the servers in turn, `leastconn` chooses the server "
        "with the fewest connections, and `source` chooses by the client's address.",
    )
    scheduler: Scheduler | None = Field(
        default=None,
        description="The kernel's scheduler, as ipvsadm(8) names it. Set this field instead of `balance`. `mh` "
        "chooses by the client's address and port. Only with engine `lvs`.",
    )
    follow_load: FollowLoad | None = Field(
        default=None,
        description="Lowers a server's weight while work waits for its processors, memory or disks. `{}` selects "
        "the defaults. Only with engine `haproxy` or `lvs`.",
    )
    check: Check = Field(default_factory=Check, description="Health check.")
    one_at_a_time: bool = Field(
        default=False,
        description="Whether all connections go to a single server. Use this for a service in which only one "
        "server accepts writes. If that server fails, the connections move to another server, and they stay there "
        "when the failed server recovers. `balance` has no effect. Only with engine `haproxy`, in mode `tcp`.",
    )
    sticky: Literal["none", "cookie", "source"] = Field(
        default="none",
        description="How the requests of a client are kept on the same server: by a cookie (`cookie`), or by the "
        "client's address (`source`).",
    )
    sticky_timeout: Milliseconds = Field(
        default=300_000,
        description="How long a client stays on its server after its last connection, with `sticky: source`. Only "
        "with engine `lvs`.",
    )
    retries: Annotated[int, Field(ge=0, le=10, strict=True)] = Field(
        default=3,
        description="Number of retries on another server before a request fails. Only safe requests (GET, HEAD, "
        "OPTIONS) are sent again.",
    )
    retry_timeouts: bool | None = Field(
        default=None,
        description="Whether a safe request that exceeds `server_timeout` is retried on another server. Default: "
        "true if `server_timeout` is set, otherwise false.",
    )
    connect_timeout: Milliseconds = Field(
        default=500, description="Time limit for establishing a connection to a server."
    )
    server_timeout: Milliseconds = Field(
        default=60_000, description="How long to wait for a server to begin its response to a request."
    )
    stream_timeout: Milliseconds = Field(
        default=HOUR,
        description="How long a stream may be idle before it is closed. A stream is a WebSocket, server-sent "
        "events, a gRPC call, or a connection in mode `tcp`. With engine `lvs`, the longest value of all "
        "backends applies to every TCP connection.",
    )
    send_proxy: Literal["v1", "v2"] | None = Field(
        default=None,
        description="Version of the PROXY protocol with which the load balancer passes the client's address to "
        "the servers. nginx supports only `v1`, and only in mode `tcp`.",
    )
    error_page: FilePath | None = Field(
        default=None,
        description="HTML file that clients get with status 503 while no server is up. The path is relative to "
        "the topology file.",
    )
    config: ConfigLines | None = Field(
        default=None,
        description="Your own configuration lines for the backend. They are added to the backend's section of "
        "haproxy.cfg, or to the `location` blocks of nginx.conf that forward to the backend. With nginx, a "
        "`proxy_set_header` replaces the cluster's header of the same name. haproxy or nginx checks the lines "
        "before they are used. With engine `lvs`, they are added to keepalived's `virtual_server` blocks.",
    )

    @property
    def server_names(self) -> tuple[str, ...]:
        """Return the names of all servers."""
        return (*self.nodes, *(name for name in self.servers if name not in self.nodes))

    @property
    def all_servers(self) -> dict[str, Server]:
        """Return the servers by name: those of `nodes`, then those of `servers`."""
        return {name: Server(node=name) for name in self.nodes} | dict(self.servers)

    @property
    def node_ports(self) -> tuple[tuple[str, int], ...]:
        """Return the node and port of each server in the cluster."""
        additional = ((server.node, server.port or self.port) for server in self.servers.values() if server.node)
        return tuple(dict.fromkeys((*((node, self.port) for node in self.nodes), *additional)))

    @property
    def transport(self) -> Literal["tcp", "udp"]:
        """Return the IP protocol of the servers."""
        return "udp" if self.mode == "udp" else "tcp"

    @property
    def check_type(self) -> str:
        """Return the type of the backend's health checks."""
        return self.check.type or ("tcp" if self.protocol == "grpc" else self.mode)

    @property
    def retries_after_timeout(self) -> bool:
        """Return whether a safe request that exceeds `server_timeout` is sent again."""
        configured = self.retry_timeouts
        return "server_timeout" in self.model_fields_set if configured is None else configured
