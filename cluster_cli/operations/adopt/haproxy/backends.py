"""Convert haproxy backends to topology backends."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import Any

from cluster_cli.operations.adopt.haproxy.covered import lines_to_copy, secret_warnings
from cluster_cli.operations.adopt.haproxy.lines import (
    BEFORE_BACKEND_NAME,
    TWO_SIDED_SETTINGS,
    config_field,
    inherited_lines,
    is_backend_setting,
    mentioned_words,
    sources_of,
)
from cluster_cli.operations.adopt.haproxy.sections import Line, Section
from cluster_cli.operations.adopt.haproxy.servers import (
    Server,
    check_timing,
    convert_duration,
    is_host,
    parse_servers,
    server_entries,
)
from cluster_cli.operations.adopt.names import replace_names, unique_names
from cluster_cli.operations.adopt.source import CopyError, ReviewNote, Sourced

BALANCE_ALGORITHMS = ("roundrobin", "leastconn", "source")
MAX_RETRIES = 10


def convert_backends(
    proxies: Sequence[Section], copied: Sequence[Section], nodes: Mapping[str, str], notes: list[ReviewNote]
) -> tuple[dict[str, str], dict[str, Any]]:
    """Convert all backends that a topology can express, except those in `copied`.

    Returns:
        The topology name for each original backend name, and the converted backends by their topology names.
    """
    sections = [section for section in proxies if section.kind != "frontend"]
    inherited = [set(inherited_lines(item, for_backend=False)) for item in proxies if item.kind != "backend"]
    in_all_frontends = set.intersection(*inherited)
    names, backends = unique_names((section.name for section in sections), "backend"), {}
    referenced, has_dynamic_names = referenced_backends(proxies)
    for section in (section for section in sections if section not in copied):
        try:
            if has_dynamic_names and (section.name not in referenced or names[section.name] != section.name):
                raise CopyError("a rule computes backend names from the request")
            backends[names[section.name]] = convert_backend(backend_part(section, in_all_frontends), nodes, notes)
        except CopyError as error:
            if section.kind == "backend":
                notes.append(
                    ReviewNote(section.source, f"backend {section.name}", f"it is copied as it is: {error}")
                )
    names = {old: new for old, new in names.items() if new in backends}
    for fields in (fields for fields in backends.values() if "config" in fields):
        text = replace_names(fields["config"].value, names, BEFORE_BACKEND_NAME)
        fields["config"] = replace(fields["config"], value=text)
    return names, backends


def referenced_backends(proxies: Sequence[Section]) -> tuple[set[str], bool]:
    """Return the backend names in `use_backend` and `default_backend` lines, and whether any name is dynamic.

    A dynamic name is computed from the request, for example with a map.
    """
    lines = [line for section in proxies for line in (*section.lines, *section.inherited)]
    names = {line.words[1] for line in lines if line.words[0] in ("use_backend", "default_backend")}
    return names, any("%[" in name for name in names)


def convert_backend(section: Section, nodes: Mapping[str, str], all_notes: list[ReviewNote]) -> dict[str, Any]:
    """Convert a result of `backend_part` to a backend. Raises CopyError if a topology cannot express it.

    Args:
        nodes: The node name for each IP address.
        all_notes: Receives the configuration lines that the user must review.
    """
    servers = list(parse_servers(section.lines))
    defaults = section.pop_all("default-server")
    notes = secret_warnings([*defaults, *section.pop_all("server")])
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
    # haproxy sends a request again after `timeout server` only if `retry-on` says so.
    fields |= {"retry_timeouts": False} if "server_timeout" in fields else {}
    fields["check"] = health_check(section, servers)
    lines = [
        *([balance] if balance and not is_supported_balance(balance) else []),
        *lines_to_copy(section.lines, notes),
    ]
    if balance and balance.words[1:] == ("source",) and not section.has("hash-type"):
        # The cluster's consistent hashing would move the clients to other servers.
        lines.append(replace(balance, text="hash-type map-based"))
    all_notes += notes
    return fields | config_field(lines, [line.text for line in lines])


def backend_part(section: Section, in_all_frontends: Collection[Line]) -> Section:
    """Return a copy of a section with only its backend settings, including those inherited from `defaults`.

    A `listen` section also has frontend settings, which are dropped. An inherited setting that works on both sides
    is left to the frontends if they all inherit it too.
    """
    copy, is_listen = section.copy(), section.kind == "listen"
    own = [line for line in section.lines if not is_listen or is_backend_setting(line) or line.starts_with("mode")]
    acls = [
        line
        for line in section.lines
        if is_listen and line.starts_with("acl") and line.words[1] in mentioned_words(own)
    ]
    mode = [line for line in section.inherited if line.starts_with("mode") and not section.has("mode")]
    two_sided = [
        line
        for line in inherited_lines(section, for_backend=False)
        if not is_listen and " ".join(line.words).startswith(TWO_SIDED_SETTINGS)
        if line not in in_all_frontends
    ]
    copy.lines, copy.inherited = [*mode, *two_sided, *inherited_lines(section, for_backend=True), *acls, *own], []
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


def health_check(section: Section, servers: list[Server]) -> dict[str, Any]:
    """Return the type and the timing of a backend's health check.

    The lines of an HTTP check are copied to `config`, and the type is `tcp`. The topology's HTTP check would send
    another method, version or Host header, and would accept only one status.
    """
    timeout_line = section.pop_last("timeout", "check")
    if not any(item.settings.get("check") for item in servers):
        return {"type": "none"}
    return {"type": "tcp", **check_timing(servers, timeout_line)}
