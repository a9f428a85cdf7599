"""Convert the servers of haproxy backends, and their health checks, to topology fields."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from cluster_cli.base.addresses import is_address
from cluster_cli.operations.adopt.haproxy.sections import Line
from cluster_cli.operations.adopt.names import unique_names
from cluster_cli.operations.adopt.source import CopyError, Sourced
from cluster_cli.topology.fields import duration_text, milliseconds

# These parameters of a `server` line are followed by a value, and have a topology field.
SETTINGS = ("inter", "fall", "rise", "weight", "port")
FLAGS = ("check", "no-check", "backup", "no-backup")
# These parameters are also followed by a value, but have no topology field.
OTHER_SETTINGS = frozenset(
    [
        *("cookie", "id", "track", "sni", "alpn", "source", "maxconn", "minconn", "agent-send", "check-sni"),
        *("verifyhost", "resolvers", "namespace", "redir"),
    ]
)
DEFAULT_INTERVAL, DEFAULT_FALL = "2000", "3"  # haproxy's defaults for `inter` (in milliseconds) and `fall`
MAX_DURATION = "1d"  # the longest duration that a topology accepts


@dataclass(frozen=True)
class Server:
    """A `server` line of a backend.

    Attributes:
        settings: The parameters for which the topology has fields.
        options: The other parameters, as text.
    """

    name: str
    address: str
    port: int | None
    settings: Mapping[str, str]
    options: str
    line: Line


def parse_servers(lines: Iterable[Line]) -> Iterator[Server]:
    """Yield the servers of a backend. A `default-server` line applies only to the servers that follow it."""
    defaults: list[str] = []
    for line in lines:
        if line.starts_with("default-server"):
            defaults += line.written_words[1:]
        elif line.starts_with("server"):
            yield parse_server(line, defaults)


def parse_server(line: Line, defaults: Iterable[str]) -> Server:
    """Parse a `server` line. `defaults` has the parameters of the earlier `default-server` lines."""
    address, _, port = line.words[2].rpartition(":") if ":" in line.words[2] else (line.words[2], "", "")
    settings, options = split_parameters([*defaults, *line.written_words[3:]])
    if set(options) & set("#;{}"):
        raise CopyError("the `options` of a server cannot contain the characters #;{}")
    host = address.strip("[]").removeprefix("ipv4@").removeprefix("ipv6@")
    return Server(line.words[1], host, int(port) if port.isdigit() else None, settings, options, line)


def split_parameters(words: list[str]) -> tuple[dict[str, str], str]:
    """Split a server's parameters into those that have a topology field, and the remaining ones as text."""
    settings: dict[str, str] = {}
    others: list[str] = []
    remaining = iter(words)
    for written in remaining:
        word = written.strip("\"'")
        if word in SETTINGS:
            settings[word] = next(remaining, "").strip("\"'")
        elif word in FLAGS:
            settings[word.removeprefix("no-")] = "" if word.startswith("no-") else "yes"
        else:
            others += [written, *([next(remaining, "")] if word in OTHER_SETTINGS else [])]
    return settings, " ".join(others)


def server_entry(member: Server, port: int, nodes: Mapping[str, str], check: Mapping[str, str]) -> dict[str, Any]:
    """Return a server's entry in the topology.

    Args:
        port: The port of the backend.
        nodes: The node name for each IP address.
        check: The settings of the backend's health check.
    """
    location = {"node": nodes[member.address]} if member.address in nodes else {"address": member.address}
    weight = member.settings.get("weight", "1")
    options = " ".join(filter(None, [member.options, *check_overrides(member, check)]))
    return {
        **location,
        **({"port": member.port} if member.port and member.port != port else {}),
        **({"weight": int(weight)} if weight.isdigit() and weight != "1" else {}),
        **({"options": options} if options else {}),
    }


def check_overrides(member: Server, check: Mapping[str, str]) -> Iterator[str]:
    """Yield the health check parameters in which a server differs from its backend."""
    if check.get("check") and not member.settings.get("check"):
        yield "no-check"
    elif check.get("check"):
        defaults = {"inter": DEFAULT_INTERVAL, "fall": DEFAULT_FALL, "rise": "2", "port": str(member.port or "")}
        for name, default in defaults.items():
            if (value := member.settings.get(name, default)) != check.get(name, default) and value:
                yield f"{name} {value}"


def server_entries(servers: Iterable[Server], port: int, nodes: Mapping[str, str]) -> dict[str, Any]:
    """Return the value of the topology field `servers` for a backend."""
    servers = list(servers)
    check = next((member.settings for member in servers if member.settings.get("check")), {})
    names = unique_names((member.name for member in servers), "server")
    return {
        names[member.name]: Sourced(server_entry(member, port, nodes, check), member.line.source)
        for member in servers
    }


def check_timing(servers: Iterable[Server], timeout_line: Line | None) -> dict[str, Any]:
    """Return the timing fields of a health check.

    `timeout_line` is the `timeout check` line. Without it, haproxy uses the check interval as the timeout.
    """
    settings = next((member.settings for member in servers if member.settings.get("check")), {})
    interval = convert_duration(settings.get("inter", DEFAULT_INTERVAL))
    fall, rise = int(settings.get("fall", DEFAULT_FALL)), int(settings.get("rise", "2"))
    return {
        **({"port": int(settings["port"])} if "port" in settings else {}),
        "interval": interval,
        "timeout": Sourced(convert_duration(timeout_line.words[2]), timeout_line.source)
        if timeout_line
        else interval,
        "fall": fall,
        **({"rise": rise} if rise != 2 else {}),
    }


def convert_duration(text: str) -> str:
    """Convert a haproxy time value to the topology's duration format.

    A value without a unit means milliseconds. The value 0 means no limit, so it becomes MAX_DURATION.
    """
    if milliseconds(text):
        return text
    number = text.rstrip("usmhd")
    if not number.isdigit():  # it is kept so that validation reports it
        return text
    if int(number) == 0:
        return MAX_DURATION
    return duration_text(max(1, int(number) // 1000) if text.endswith("us") else int(number))


def is_host(text: str) -> bool:
    """Return whether a server's address is an IP address or a host name, rather than a socket or a variable."""
    return is_address(text) or bool(text) and not set(text) & set("/$@{}")
