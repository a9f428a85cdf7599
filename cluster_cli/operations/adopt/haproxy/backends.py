"""Convert haproxy backends to backends of the topology."""

from collections.abc import Mapping, Sequence
from typing import Any

from cluster_cli.operations.adopt.haproxy.covered import own_lines
from cluster_cli.operations.adopt.haproxy.lines import config, inherited, is_for_servers, sources_of
from cluster_cli.operations.adopt.haproxy.sections import Line, Section
from cluster_cli.operations.adopt.haproxy.servers import Server, duration, entries, is_host, server, timing
from cluster_cli.operations.adopt.names import unique_names
from cluster_cli.operations.adopt.source import CopyError, From, Left

BALANCES = ("roundrobin", "leastconn", "source")
MOST_RETRIES = 10


def all_backends(
    proxies: Sequence[Section], nodes: Mapping[str, str], statuses: Mapping[str, int], left: list[Left]
) -> tuple[dict[str, str], dict[str, Any]]:
    """Convert all backends that a topology can express.

    Returns:
        The topology name for each original backend name, and the converted backends by their topology names.
    """
    sections = [each for each in proxies if each.kind != "frontend"]
    names, found = unique_names((each.name for each in sections), "backend"), {}
    fixed, by_name = named_backends(proxies)
    for each in sections:
        try:
            if by_name and (each.name not in fixed or names[each.name] != each.name):
                raise CopyError("requests choose a backend by its name")
            found[names[each.name]] = backend(each, nodes, statuses.get(each.name), left)
        except CopyError as error:
            if each.kind == "backend":
                left.append(Left(each.source, f"backend {each.name}", f"it is copied as it is: {error}"))
    return {old: new for old, new in names.items() if new in found}, found


def named_backends(proxies: Sequence[Section]) -> tuple[set[str], bool]:
    """Return the backend names in `use_backend` and `default_backend` lines, and whether any name is dynamic.

    A dynamic name is computed from the request, for example with a map.
    """
    lines = [line for each in proxies for line in (*each.lines, *each.inherited)]
    found = {line.words[1] for line in lines if line.words[0] in ("use_backend", "default_backend")}
    return found, any("%[" in name for name in found)


def backend(section: Section, nodes: Mapping[str, str], status: int | None, left: list[Left]) -> dict[str, Any]:
    """Convert a section to a backend of the topology. Raises CopyError if a topology cannot express it.

    Args:
        nodes: The node name for each IP address.
        status: The HTTP status of the backend's last health check.
        left: Receives the configuration lines that the user must review.
    """
    section, notes = for_servers(section), list[Left]()
    defaults = section.take("default-server")
    servers = [server(line, defaults) for line in section.take("server")]
    if not servers or not all(is_host(each.address) for each in servers):
        raise CopyError("its servers are not hosts" if servers else "it has no servers")
    port = servers[0].port
    if not port or not all(each.port for each in servers):  # haproxy then uses the port that the client chose
        raise CopyError("a server has no fixed port")
    mode, balance, retries = section.last("mode"), section.last("balance"), section.last("retries")
    is_tcp = mode is None or mode.words[1] == "tcp"
    found: dict[str, Any] = {
        "port": From(port, servers[0].line.source, sources_of(defaults)),
        "servers": entries(servers, port, nodes),
        **({"mode": From("tcp", section.source)} if is_tcp else {}),
        **({"backup": names} if (names := backup_names(servers)) else {}),
        **({"balance": From(balance.words[1], balance.source)} if balance and is_known(balance) else {}),
        **(
            {"retries": From(int(retries.words[1]), retries.source)}
            if retries and is_custom_retries(retries)
            else {}
        ),
        **timeouts(section, "tcp" if is_tcp else "http"),
    }
    others = [balance] if balance and not is_known(balance) else []
    found["check"], check_lines = health_check(section, servers, status)
    lines = [*others, *check_lines, *own_lines(section.lines, notes)]
    left += notes
    return found | config(lines, [line.text for line in lines])


def for_servers(section: Section) -> Section:
    """Return a copy of a section with only its backend settings, including those inherited from `defaults`.

    A `listen` section also has frontend settings, which are dropped.
    """
    copy, is_listen = section.copy(), section.kind == "listen"
    own = [line for line in section.lines if not is_listen or is_for_servers(line) or line.begins("mode")]
    mode = [line for line in section.inherited if line.begins("mode") and not section.has("mode")]
    copy.lines, copy.inherited = [*mode, *inherited(section, servers=True), *own], []
    return copy


def is_custom_retries(retries: Line) -> bool:
    """Return whether a `retries` line differs from the default and is within the range that a topology allows."""
    return retries.words[1] != "3" and int(retries.words[1]) <= MOST_RETRIES


def is_known(balance: Line | None) -> bool:
    """Return whether the topology has this balancing algorithm."""
    return balance is not None and balance.words[1:] in [(name,) for name in BALANCES]


def backup_names(servers: list[Server]) -> list[str]:
    """Return the names of backup servers."""
    names = unique_names((each.name for each in servers), "server")
    return [names[each.name] for each in servers if each.settings.get("backup")]


def timeouts(section: Section, mode: str) -> dict[str, Any]:
    """Return the timeouts of a backend. In mode tcp, `timeout server` limits how long a connection may be idle."""
    fields = {"connect_timeout": "connect", "server_timeout": "server", "stream_timeout": "tunnel"}
    if mode == "tcp":
        fields = {"connect_timeout": "connect", "stream_timeout": "server"}
    found = {field: section.last("timeout", name) for field, name in fields.items()}
    return {field: From(duration(line.words[2]), line.source) for field, line in found.items() if line}


def health_check(section: Section, servers: list[Server], status: int | None) -> tuple[dict[str, Any], list[Line]]:
    """Return the health check, and haproxy lines for a check that the topology cannot express.

    Without `http-check expect`, haproxy accepts all statuses from 200 to 399, but a topology expects exactly one.
    So if that line is missing, the topology expects `status`, the status of the last health check.
    """
    request, rules = section.last("option", "httpchk"), section.take("http-check")
    limit = section.last("timeout", "check")
    if not any(each.settings.get("check") for each in servers):
        return {"type": "none"}, []
    times = timing(servers, limit)
    if request is None:
        return {"type": "tcp", **times}, rules
    expected = [rule for rule in rules if rule.words[1:3] == ("expect", "status") and len(rule.words) == 4]
    code = expected[-1].words[3] if expected else str(status or "")
    if len(rules) > len(expected) or not code.isdigit() or not is_plain(request):
        return {"type": "tcp", **times}, [request, *rules]
    path = next((word for word in request.words[2:] if word.startswith("/")), "/")
    wanted = {"expect": int(code)} if code != "200" else {}
    return {"type": "http", "path": From(path, request.source, sources_of(expected)), **wanted, **times}, []


def is_plain(request: Line) -> bool:
    """Return whether a health check only asks for a page, without headers such as `Host`."""
    words = request.words[2:]
    return words[2:] in ((), ("HTTP/1.0",), ("HTTP/1.1",)) and (
        len(words) < 2 or words[0] in ("GET", "HEAD", "OPTIONS")
    )
