"""Convert haproxy's host-based `use_backend` rules to topology routes."""

import re
from collections.abc import Mapping
from typing import Any

from cluster_cli.operations.adopt.haproxy.sections import Line, Section
from cluster_cli.operations.adopt.source import Sourced, SourceLine

HOST_HEADER = re.compile(r"(hdr|req\.hdr)\(host\)$", re.IGNORECASE)
HOST_NAME = re.compile(r"[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?")


def extract_routes(section: Section, names: Mapping[str, str]) -> list[dict[str, Any]]:
    """Return the routes of a frontend, and remove their lines from the section.

    Either all `use_backend` rules become routes, or all remain configuration lines. A mix could change where a
    request goes, because haproxy applies the first matching rule, but a topology applies the most specific route.
    """
    rules = [line for line in section.lines if line.words[0] == "use_backend"]
    acls = {line.words[1]: acl_hosts(line) for line in section.lines if line.words[0] == "acl"}
    sources = {line.words[1]: line.source for line in section.lines if line.words[0] == "acl"}
    converted = [convert_route(line, acls, sources, names) for line in rules]
    all_hosts = [name for entry in converted if entry for name in entry["hosts"]]
    others = [line for line in section.lines if line not in rules and line.words[0] != "acl"]
    acls_used_elsewhere = acls.keys() & {word.lstrip("!") for line in others for word in line.words}
    has_repeated_acl = sum(line.words[0] == "acl" for line in section.lines) > len(acls)
    if not all(converted) or acls_used_elsewhere or has_repeated_acl or len(set(all_hosts)) < len(all_hosts):
        return []
    section.lines = others
    return [entry for entry in converted if entry]


def acl_hosts(line: Line) -> list[str]:
    """Return the host names that an ACL matches in the Host header. The list is empty for other kinds of ACL."""
    if len(line.words) < 4 or not HOST_HEADER.fullmatch(line.words[2]):
        return []
    values = [word for word in line.words[3:] if word != "-i"]
    return values if all(HOST_NAME.fullmatch(name) for name in values) else []


def convert_route(
    line: Line, acls: Mapping[str, list[str]], sources: Mapping[str, SourceLine], names: Mapping[str, str]
) -> dict[str, Any] | None:
    """Return the route of a `use_backend` line, or None if it depends on more than host names.

    Args:
        acls: The host names of each ACL.
        sources: The line that defines each ACL.
        names: The topology name for each original backend name.
    """
    if len(line.words) < 4 or line.words[2] != "if" or line.words[1] not in names:
        return None
    conditions = [word for word in line.words[3:] if word not in ("or", "||")]
    is_or_list = len(line.words) - 3 == 2 * len(conditions) - 1  # without `or`, all conditions must hold
    host_names = [name for word in conditions for name in acls.get(word, ())]
    if not is_or_list or not all(acls.get(word) for word in conditions):
        return None
    acl_sources = tuple(sources[word] for word in conditions)
    return {"hosts": host_names, "backend": Sourced(names[line.words[1]], line.source, acl_sources)}
