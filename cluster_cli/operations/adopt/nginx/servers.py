"""Collect nginx's `server` blocks, with the directives that they inherit and the ports on which they listen."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from cluster_cli.operations.adopt.listening import Addresses
from cluster_cli.operations.adopt.nginx.defaults import with_defaults
from cluster_cli.operations.adopt.nginx.directives import Directive
from cluster_cli.operations.adopt.source import CopyError, OmitError, ReviewNote

# These directives are moved from the `http` block into each existing `server` block, because they cannot be copied
# to the `http` block that `cluster` generates. Some of them are already set in that block. The others would also
# affect the `server` blocks that `cluster` generates, which they must not.
INHERITED = frozenset(
    [
        *("client_max_body_size", "client_body_timeout", "client_header_timeout", "send_timeout", "add_header"),
        *("keepalive_timeout", "default_type", "ssl_certificate", "ssl_certificate_key", "ssl_protocols", "allow"),
        *("deny", "satisfy", "auth_basic", "auth_basic_user_file", "auth_request", "error_page", "root", "index"),
        *("limit_req", "limit_conn", "limit_rate", "ssl_client_certificate", "ssl_verify_client", "http2"),
    ]
)
HTTP_BLOCK_ONLY = ("proxy_cache_path", "proxy_headers_hash_max_size", "proxy_headers_hash_bucket_size")
ACCESS = ("allow", "deny")  # a `server` block with either directive inherits neither


@dataclass(frozen=True)
class Listen:
    """An address and a port on which a `server` block listens, with the `listen` directive."""

    address: str
    port: int
    line: Directive

    @property
    def is_secure(self) -> bool:
        """Return whether clients use TLS."""
        return "ssl" in self.line.args


def is_inherited(line: Directive) -> bool:
    """Return whether a directive of the `http` block is moved into each `server` block."""
    return line.name in INHERITED or (line.name.startswith("proxy_") and line.name not in HTTP_BLOCK_ONLY)


def http_servers(http: Sequence[Directive], addresses: Addresses, notes: list[ReviewNote]) -> Iterator[Directive]:
    """Yield the `server` blocks, with inherited directives added and node-specific `listen` lines removed."""
    common = [line for line in http if is_inherited(line)]
    for server in (item for item in http if item.name == "server"):
        overridden = {line.name for line in server.block or ()}
        overridden |= set(ACCESS) if overridden & set(ACCESS) else set()
        omitted = list(node_specific_listens(server, addresses))
        if omitted and len(omitted) == len(server.all("listen")):
            notes.append(ReviewNote(server.source, "server", f"it is left out: {omitted[0].why}"))
            continue
        notes += omitted
        lines = [line for line in server.block or () if line.source not in [item.source for item in omitted]]
        inherited = (line for line in common if line.name not in overridden)
        yield with_defaults(replace(server, block=(*inherited, *lines)))


def node_specific_listens(server: Directive, addresses: Addresses) -> Iterator[ReviewNote]:
    """Yield a review note for each `listen` line with an address that the load balancer's other nodes lack."""
    for listen in parse_listens(server):
        try:
            addresses.field(listen.address, listen.line.source, [])
        except OmitError as error:
            yield ReviewNote(listen.line.source, listen.line.words, str(error))
        except CopyError:
            continue


def parse_listens(server: Directive) -> Iterable[Listen]:
    """Yield the addresses and ports of a `server` block. Without `listen`, nginx uses port 80."""
    for line in server.all("listen") or [Directive("listen", ("80",), None, server.source)]:
        address, _, port = line.args[0].rpartition(":")
        if port.isdigit():
            yield Listen(address.strip("[]"), int(port), line)
        elif not line.args[0].startswith("unix:"):
            yield Listen(line.args[0].strip("[]"), 80, line)


def group_by_port(server_blocks: Iterable[Directive]) -> dict[int, list[tuple[Directive, list[Listen]]]]:
    """Return the `server` blocks of each port, each with its `listen` lines for that port."""
    ports: dict[int, list[tuple[Directive, list[Listen]]]] = {}
    for server in server_blocks:
        server_listens = list(parse_listens(server))
        for port in dict.fromkeys(listen.port for listen in server_listens):
            ports.setdefault(port, []).append(
                (server, [listen for listen in server_listens if listen.port == port])
            )
    return ports
