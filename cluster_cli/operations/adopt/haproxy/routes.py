"""Convert haproxy's host-based `use_backend` rules to routes of the topology."""

import re
from collections.abc import Mapping
from typing import Any

from cluster_cli.operations.adopt.haproxy.sections import Line, Section
from cluster_cli.operations.adopt.source import From, SourceLine

HOST = re.compile(r"(hdr|req\.hdr)\(host\)$", re.IGNORECASE)
NAME = re.compile(r"[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?")


def routes(section: Section, names: Mapping[str, str]) -> list[dict[str, Any]]:
    """Return the routes of a frontend, and remove their lines from the section.

    haproxy applies the first matching `use_backend` rule, but a topology applies the most specific route. So
    either all rules become routes, or all of them remain configuration lines.
    """
    choices = [line for line in section.lines if line.words[0] == "use_backend"]
    acls = {line.words[1]: hosts(line) for line in section.lines if line.words[0] == "acl"}
    sources = {line.words[1]: line.source for line in section.lines if line.words[0] == "acl"}
    found = [route(line, acls, sources, names) for line in choices]
    listed = [name for each in found if each for name in each["hosts"]]
    others = [line for line in section.lines if line not in choices and line.words[0] != "acl"]
    used = acls.keys() & {word.lstrip("!") for line in others for word in line.words}
    repeated = sum(line.words[0] == "acl" for line in section.lines) > len(acls)
    if not all(found) or used or repeated or len(set(listed)) < len(listed):
        return []
    section.lines = others
    return [each for each in found if each]


def hosts(line: Line) -> list[str]:
    """Return the host names with which an ACL compares the Host header. The list is empty for other ACLs."""
    if len(line.words) < 4 or not HOST.fullmatch(line.words[2]):
        return []
    found = [word for word in line.words[3:] if word != "-i"]
    return found if all(NAME.fullmatch(name) for name in found) else []


def route(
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
    alternatives = len(line.words) - 3 == 2 * len(conditions) - 1  # without `or`, all conditions must hold
    found = [name for word in conditions for name in acls.get(word, ())]
    if not alternatives or not all(acls.get(word) for word in conditions):
        return None
    rows = tuple(sources[word] for word in conditions)
    return {"hosts": found, "backend": From(names[line.words[1]], line.source, rows)}
