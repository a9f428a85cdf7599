"""Define the topology's `web` section, which describes web servers."""

from typing import Annotated, Literal

from pydantic import BeforeValidator, Field, PlainSerializer

from cluster_cli.topology.base import Model, NodeList
from cluster_cli.topology.fields import (
    HOUR,
    ApplicationUrl,
    ConfigLines,
    DurationRange,
    Folder,
    Port,
    TextFormat,
    UrlPath,
    UserName,
    duration_text,
)
from cluster_cli.topology.servers import ServerTls

SEGMENT = r"[A-Za-z0-9_-][A-Za-z0-9_.-]*"
PATTERN = r"(\*|\*[A-Za-z0-9_.-]+|[A-Za-z0-9_-][A-Za-z0-9_.-]*(\*[A-Za-z0-9_.-]*)?)"
NodeFolder = Annotated[
    str, TextFormat(f"(/{SEGMENT})+", "a directory", "such as /var/www/shop, without a trailing slash")
]
Script = Annotated[str, TextFormat(rf"({SEGMENT}/)*{SEGMENT}\.php", "a script", "such as index.php")]
ScriptPattern = Annotated[
    str,
    TextFormat(
        rf"({PATTERN}/)*{PATTERN}", "a pattern for scripts", "such as index.php or admin/*.php, without **"
    ),
]
Extension = Annotated[str, TextFormat(r"[a-z][a-z0-9-]*", "a PHP extension", "such as mysql or intl", 40)]
IniName = Annotated[str, TextFormat(r"[a-z][A-Za-z0-9_.]*", "a PHP setting", "such as upload_max_filesize", 100)]
IniText = Annotated[str, TextFormat(r"[^\x00-\x1f\x7f']*", "a value of php.ini", "one line, without '", 4000)]


def ini_text(value: object) -> object:
    """Return a boolean or a number as php.ini writes it. Other values are unchanged."""
    if isinstance(value, bool):
        return "1" if value else "0"
    return str(value) if isinstance(value, int | float) else value


IniValue = Annotated[IniText, BeforeValidator(ini_text, json_schema_input_type=float | bool | str)]


class Php(Model):
    """PHP-FPM, which runs the site's scripts."""

    extensions: tuple[Extension, ...] = Field(
        default=(), description="Extensions to install. `mysql` stands for the package `php-mysql`."
    )
    user: UserName = Field(
        default="www-data",
        description="Account that runs the scripts. It must exist. Default on EL: `apache`.",
    )
    workers: Annotated[int, Field(ge=1, le=1000, strict=True)] = Field(
        default=10, description="Number of requests that a node handles at the same time (`pm.max_children`)."
    )
    scripts: tuple[Script, ...] = Field(
        default=(),
        description="The only scripts that clients can request. Default: all .php files that `user` cannot write.",
    )
    writable_scripts: tuple[ScriptPattern, ...] = Field(
        default=(),
        description="Scripts that run although `user` owns them or can write them, as in an application that "
        "updates itself. `*` does not match `/`. Not needed with `scripts`.",
    )
    fallback: Script | None = Field(
        default="index.php",
        description="Script that gets the requests for which there is no file. With `null`, they get status 404.",
    )
    settings: dict[IniName, IniValue] = Field(
        default={}, description="Settings of php.ini, for example `upload_max_filesize: 20M`."
    )


class Scale(Model):
    """The bounds within which `cluster tune --apply` adds and removes web servers."""

    min: Annotated[int, Field(ge=1, le=1000, strict=True)] = Field(description="Fewest servers.")
    max: Annotated[int, Field(ge=1, le=1000, strict=True)] = Field(description="Most servers.")
    ahead: Annotated[int, DurationRange("4h", "14d"), PlainSerializer(duration_text)] = Field(
        default=8 * HOUR, description="How long before a forecast peak a server is added."
    )


class Web(Model):
    """A web server that runs on one or more nodes."""

    nodes: NodeList = Field(description="Nodes that run the web server.")
    engine: Literal["nginx", "apache"] = Field(default="nginx", description="Web server software.")
    port: Port = Field(default=80, description="Port on which the web server listens.")
    tls_port: Port | None = Field(
        default=None,
        description="Port on which load balancers reach the web server with TLS, if a frontend with `tls` leads "
        "to it. Default: 20000 plus the last four digits of `port`.",
    )
    health_path: UrlPath = Field(
        default="/healthz", description="URL path of the page that health checks request."
    )
    site: Folder | None = Field(
        default=None,
        description="Directory with your website's files, relative to the topology file. Default: a small page "
        "with the node's name.",
    )
    root: NodeFolder | None = Field(
        default=None,
        description="Directory on the nodes that is served instead of `site`. A package, a share or your playbook "
        "provides its files.",
    )
    php: Php | None = Field(default=None, description="Runs the site's .php files. `{}` selects the defaults.")
    upstream: ApplicationUrl | None = Field(
        default=None,
        description="URL of an application to which the web server forwards requests, instead of serving `site`. "
        "For example, `http://127.0.0.1:3000`, or `grpc://127.0.0.1:50051` for gRPC without TLS.",
    )
    upstream_tls: ServerTls | None = Field(
        default=None,
        description="How the certificate of an `upstream` with `https://` is verified. Default: it must have the "
        "URL's host name, and come from a CA that the system trusts, or from the cluster's for a name of the "
        "cluster. A certificate on the loopback address is not verified.",
    )
    scale: Scale | None = Field(
        default=None,
        description="Lets `cluster tune --apply` add servers, and delete those that it added. Only with a "
        "provider that creates machines.",
    )
    config: ConfigLines | None = Field(
        default=None,
        description="Your own lines for the `server` block of nginx.conf, or for the `VirtualHost` of "
        "apache2.conf. nginx or Apache checks the lines before they are used.",
    )

    @property
    def encrypted_port(self) -> int:
        """Return the port for load balancers that use TLS. The default lies below the ephemeral ports."""
        return self.tls_port or 20000 + self.port % 10000
