"""The servers in haproxy backends, and their health checks."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from cluster_cli.operations.adopt.haproxy.sections import Line
from cluster_cli.operations.adopt.names import unique_names
from cluster_cli.operations.adopt.source import From
from cluster_cli.topology.fields import duration_text, is_address, milliseconds

SETTINGS = ("inter", "fall", "rise", "weight", "port")  # each is followed by its value
FLAGS = ("check", "no-check", "backup")
VALUED = frozenset({"cookie", "id", "track", "sni", "alpn", "source", "maxconn", "minconn"})
INTERVAL, FALL = "2000", "3"  # haproxy's defaults of `inter` and `fall`
LONGEST = "1d"  # the longest duration that a topology accepts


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


def server(line: Line, defaults: Iterable[Line]) -> Server:
    """Parse a `server` line, and apply the parameters of the `default-server` lines to it."""
    address, _, port = line.words[2].rpartition(":") if ":" in line.words[2] else (line.words[2], "", "")
    words = [word for each in defaults for word in each.words[1:]] + list(line.words[3:])
    settings, options = parameters(words)
    host = address.strip("[]").removeprefix("ipv4@").removeprefix("ipv6@")
    return Server(line.words[1], host, int(port) if port.isdigit() else None, settings, options, line)


def parameters(words: list[str]) -> tuple[dict[str, str], str]:
    """Return the parameters that the topology has fields for, and the others."""
    settings: dict[str, str] = {}
    others: list[str] = []
    rest = iter(words)
    for word in rest:
        if word in SETTINGS:
            settings[word] = next(rest, "")
        elif word in FLAGS:
            settings["check" if word == "no-check" else word] = "" if word == "no-check" else "yes"
        else:
            others += [word, *([next(rest, "")] if word in VALUED else [])]
    return settings, " ".join(others)


def entry(found: Server, port: int, nodes: Mapping[str, str], check: Mapping[str, str]) -> dict[str, Any]:
    """Return the entry of a server in the topology.

    Args:
        port: The port of the backend.
        nodes: The node name for each IP address.
        check: The settings of the backend's health check.
    """
    where = {"node": nodes[found.address]} if found.address in nodes else {"address": found.address}
    weight = found.settings.get("weight", "1")
    options = " ".join(filter(None, [found.options, *other_checks(found, check)]))
    return {
        **where,
        **({"port": found.port} if found.port and found.port != port else {}),
        **({"weight": int(weight)} if weight.isdigit() and weight != "1" else {}),
        **({"options": options} if options else {}),
    }


def other_checks(found: Server, check: Mapping[str, str]) -> Iterator[str]:
    """Yield the health check parameters of a server that differ from those of its backend."""
    if check.get("check") and not found.settings.get("check"):
        yield "no-check"
    elif check.get("check"):
        usual = {"inter": INTERVAL, "fall": FALL, "rise": "2", "port": str(found.port or "")}
        for name, default in usual.items():
            if (value := found.settings.get(name, default)) != check.get(name, default) and value:
                yield f"{name} {value}"


def entries(servers: Iterable[Server], port: int, nodes: Mapping[str, str]) -> dict[str, Any]:
    """Return the value of the topology field `servers` for a backend."""
    servers = list(servers)
    check = next((each.settings for each in servers if each.settings.get("check")), {})
    names = unique_names((each.name for each in servers), "server")
    return {names[each.name]: From(entry(each, port, nodes, check), each.line.source) for each in servers}


def timing(servers: Iterable[Server], limit: Line | None) -> dict[str, Any]:
    """Return the timing fields of a health check.

    `limit` is the `timeout check` line. Without that line, haproxy uses the check interval as the timeout.
    """
    first = next((each.settings for each in servers if each.settings.get("check")), {})
    interval = duration(first.get("inter", INTERVAL))
    fall, rise = int(first.get("fall", FALL)), int(first.get("rise", "2"))
    return {
        **({"port": int(first["port"])} if "port" in first else {}),
        "interval": interval,
        "timeout": From(duration(limit.words[2]), limit.source) if limit else interval,
        "fall": fall,
        **({"rise": rise} if rise != 2 else {}),
    }


def duration(text: str) -> str:
    """Convert a haproxy time value to a duration of the topology.

    A value without a unit means milliseconds. 0 means no limit, so it becomes the longest duration.
    """
    if milliseconds(text):
        return text
    number = text.rstrip("usmhd")
    if not number.isdigit():  # such as a variable: validation reports it
        return text
    if int(number) == 0:
        return LONGEST
    return duration_text(max(1, int(number) // 1000) if text.endswith("us") else int(number))


def is_host(text: str) -> bool:
    """Return whether a server's address is one that a topology can have, and not a socket or a variable."""
    return is_address(text) or bool(text) and not set(text) & set("/$@{}")
