"""Convert haproxy backends to topology backends."""

from collections.abc import Mapping, Sequence
from typing import Any

from cluster_cli.operations.adopt.haproxy.covered import lines_to_copy
from cluster_cli.operations.adopt.haproxy.lines import (
    config_field,
    inherited_lines,
    is_backend_setting,
    sources_of,
)
from cluster_cli.operations.adopt.haproxy.sections import Line, Section
from cluster_cli.operations.adopt.haproxy.servers import (
    Server,
    check_timing,
    convert_duration,
    is_host,
    parse_server,
    server_entries,
)
from cluster_cli.operations.adopt.names import unique_names
from cluster_cli.operations.adopt.source import CopyError, ReviewNote, Sourced

BALANCE_ALGORITHMS = ("roundrobin", "leastconn", "source")
MAX_RETRIES = 10


def convert_backends(
    proxies: Sequence[Section], nodes: Mapping[str, str], statuses: Mapping[str, int], notes: list[ReviewNote]
) -> tuple[dict[str, str], dict[str, Any]]:
    """Convert all backends that a topology can express.

    Returns:
        The topology name for each original backend name, and the converted backends by their topology names.
    """
    sections = [section for section in proxies if section.kind != "frontend"]
    names, backends = unique_names((section.name for section in sections), "backend"), {}
    referenced, has_dynamic_names = referenced_backends(proxies)
    for section in sections:
        try:
            if has_dynamic_names and (section.name not in referenced or names[section.name] != section.name):
                raise CopyError("a rule computes backend names from the request")
            backends[names[section.name]] = convert_backend(section, nodes, statuses.get(section.name), notes)
        except CopyError as error:
            if section.kind == "backend":
                notes.append(
                    ReviewNote(section.source, f"backend {section.name}", f"it is copied as it is: {error}")
                )
    return {old: new for old, new in names.items() if new in backends}, backends


def referenced_backends(proxies: Sequence[Section]) -> tuple[set[str], bool]:
    """Return the backend names in `use_backend` and `default_backend` lines, and whether any name is dynamic.

    A dynamic name is computed from the request, for example with a map.
    """
    lines = [line for section in proxies for line in (*section.lines, *section.inherited)]
    names = {line.words[1] for line in lines if line.words[0] in ("use_backend", "default_backend")}
    return names, any("%[" in name for name in names)


def convert_backend(
    section: Section, nodes: Mapping[str, str], status: int | None, all_notes: list[ReviewNote]
) -> dict[str, Any]:
    """Convert a section to a backend of the topology. Raises CopyError if a topology cannot express it.

    Args:
        nodes: The node name for each IP address.
        status: The HTTP status of the backend's last health check.
        all_notes: Receives the configuration lines that the user must review.
    """
    section, notes = backend_part(section), list[ReviewNote]()
    defaults = section.pop_all("default-server")
    servers = [parse_server(line, defaults) for line in section.pop_all("server")]
    if not servers or not all(is_host(item.address) for item in servers):
        raise CopyError("a server's address is not an IP address or host name" if servers else "it has no servers")
    port = servers[0].port
    if not port or not all(item.port for item in servers):  # haproxy then uses the port that the client chose
        raise CopyError("a server has no fixed port")
    mode, balance, retries = section.pop_last("mode"), section.pop_last("balance"), section.pop_last("retries")
    is_tcp = mode is None or mode.words[1] == "tcp"
    fields: dict[str, Any] = {
        "port": Sourced(port, servers[0].line.source, sources_of(defaults)),
        "servers": server_entries(servers, port, nodes),
        **({"mode": Sourced("tcp", section.source)} if is_tcp else {}),
        **({"backup": names} if (names := backup_names(servers)) else {}),
        **(
            {"balance": Sourced(balance.words[1], balance.source)}
            if balance and is_supported_balance(balance)
            else {}
        ),
        **(
            {"retries": Sourced(int(retries.words[1]), retries.source)}
            if retries and is_custom_retries(retries)
            else {}
        ),
        **timeout_fields(section, "tcp" if is_tcp else "http"),
    }
    balance_lines = [balance] if balance and not is_supported_balance(balance) else []
    fields["check"], check_lines = health_check(section, servers, status)
    lines = [*balance_lines, *check_lines, *lines_to_copy(section.lines, notes)]
    all_notes += notes
    return fields | config_field(lines, [line.text for line in lines])


def backend_part(section: Section) -> Section:
    """Return a copy of a section with only its backend settings, including those inherited from `defaults`.

    A `listen` section also has frontend settings, which are dropped.
    """
    copy, is_listen = section.copy(), section.kind == "listen"
    backend_lines = [
        line for line in section.lines if not is_listen or is_backend_setting(line) or line.starts_with("mode")
    ]
    mode = [line for line in section.inherited if line.starts_with("mode") and not section.has("mode")]
    copy.lines, copy.inherited = [*mode, *inherited_lines(section, for_backend=True), *backend_lines], []
    return copy


def is_custom_retries(retries: Line) -> bool:
    """Return whether a `retries` line differs from the default and is within the range that a topology allows."""
    return retries.words[1] != "3" and int(retries.words[1]) <= MAX_RETRIES


def is_supported_balance(balance: Line | None) -> bool:
    """Return whether a topology supports this balancing algorithm."""
    return balance is not None and balance.words[1:] in [(name,) for name in BALANCE_ALGORITHMS]


def backup_names(servers: list[Server]) -> list[str]:
    """Return the names of backup servers."""
    names = unique_names((item.name for item in servers), "server")
    return [names[item.name] for item in servers if item.settings.get("backup")]


def timeout_fields(section: Section, mode: str) -> dict[str, Any]:
    """Return the timeouts of a backend. In mode tcp, `timeout server` limits how long a connection may be idle."""
    fields = {"connect_timeout": "connect", "server_timeout": "server", "stream_timeout": "tunnel"}
    if mode == "tcp":
        fields = {"connect_timeout": "connect", "stream_timeout": "server"}
    lines = {field: section.pop_last("timeout", name) for field, name in fields.items()}
    return {field: Sourced(convert_duration(line.words[2]), line.source) for field, line in lines.items() if line}


def health_check(section: Section, servers: list[Server], status: int | None) -> tuple[dict[str, Any], list[Line]]:
    """Return the topology's health check, and the haproxy lines to copy if the topology cannot express the check.

    Without `http-check expect`, haproxy accepts all statuses from 200 to 399, but a topology expects exactly one.
    In that case, the topology gets `status`: the HTTP status that the backend returned in its last health check.
    """
    request, rules = section.pop_last("option", "httpchk"), section.pop_all("http-check")
    timeout_line = section.pop_last("timeout", "check")
    if not any(item.settings.get("check") for item in servers):
        return {"type": "none"}, []
    timing_fields = check_timing(servers, timeout_line)
    if request is None:
        return {"type": "tcp", **timing_fields}, rules
    expected = [rule for rule in rules if rule.words[1:3] == ("expect", "status") and len(rule.words) == 4]
    code = expected[-1].words[3] if expected else str(status or "")
    if len(rules) > len(expected) or not code.isdigit() or not is_simple_request(request):
        return {"type": "tcp", **timing_fields}, [request, *rules]
    path = next((word for word in request.words[2:] if word.startswith("/")), "/")
    expect_field = {"expect": int(code)} if code != "200" else {}
    return {
        "type": "http",
        "path": Sourced(path, request.source, sources_of(expected)),
        **expect_field,
        **timing_fields,
    }, []


def is_simple_request(request: Line) -> bool:
    """Return whether a health check only requests a page, without headers such as `Host`."""
    words = request.words[2:]
    return words[2:] in ((), ("HTTP/1.0",), ("HTTP/1.1",)) and (
        len(words) < 2 or words[0] in ("GET", "HEAD", "OPTIONS")
    )
