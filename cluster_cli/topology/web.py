"""Define the topology's `web` section, which describes web servers."""

from typing import Literal

from pydantic import Field

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import ApplicationUrl, ConfigLines, Folder, Port, UrlPath


class Web(Model):
    """A web server that runs on one or more nodes."""

    nodes: NodeList = Field(description="Nodes that run the web server.")
    engine: Literal["nginx", "apache"] = Field(default="nginx", description="Web server software.")
    port: Port = Field(default=80, description="Port on which the web server listens.")
    health_path: UrlPath = Field(
        default="/healthz", description="URL path of the page that health checks request."
    )
    site: Folder | None = Field(
        default=None,
        description="Directory with your website's files, relative to the topology file. Default: a small page "
        "with the node's name.",
    )
    upstream: ApplicationUrl | None = Field(
        default=None,
        description="URL of an application to which the web server forwards requests, instead of serving `site`. "
        "For example, `http://127.0.0.1:3000`, or `grpc://127.0.0.1:50051` for gRPC without TLS.",
    )
    config: ConfigLines | None = Field(
        default=None,
        description="Your own lines for the `server` block of nginx.conf, or for the `VirtualHost` of "
        "apache2.conf. nginx or Apache checks the lines before they are used.",
    )
