"""Find the sections that would change their meaning if they were converted to topology fields.

The cluster renames frontends, backends and servers, splits each `listen` section, and writes the copied `global`
lines after the converted sections.
"""

import re
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from cluster_cli.operations.adopt.haproxy.lines import BEFORE_BACKEND_NAME, is_backend_setting
from cluster_cli.operations.adopt.haproxy.sections import PROXY_KINDS, Line, Section
from cluster_cli.operations.adopt.names import unique_names

RELATIVE_FILE = r"\b(ca-file|ca-verify-file|crl-file|crt)\s+[^/@\s]"
# These `global` settings affect only later lines. The pattern matches the lines that depend on the setting.
ORDERED_GLOBALS = {
    "lua-load": r"\blua\.",
    "ca-base": RELATIVE_FILE,
    "crt-base": RELATIVE_FILE,
    "ssl-default-server-": r"^(default-)?server\s.*\s(check-)?ssl\b",
    "default-path": r"^(errorfile \d+|.*\s-f|.*\s(lf-)?file)\s+[^/\s]|\bmap\w*\([^/]",
}
SERVER_NAME_USES = r"^(use-server|http-send-name-header)\s|%(\{[^}]*\})?s\b|\bsrv_\w+"


@dataclass(frozen=True)
class References:
    """What the lines of a whole configuration set and refer to.

    Attributes:
        settings: The keywords of the `global` section.
        targets: The sections to which a frontend sends requests.
        names: The words that can name a section, in positions where `replace_names` does not rename it.
        servers: The words of the form BACKEND/SERVER.
    """

    settings: Collection[str]
    targets: Collection[str]
    names: Collection[str]
    servers: Collection[str]


def find_references(sections: Sequence[Section]) -> References:
    """Return what the lines of these sections set and refer to."""
    lines = [line for section in sections for line in section.lines]
    text = "\n".join(line.text for line in lines)
    not_renamed = re.sub(rf"(?:{BEFORE_BACKEND_NAME})[^\s/)]+", "", text, flags=re.MULTILINE)
    return References(
        sorted({line.words[0] for section in sections if section.kind == "global" for line in section.lines}),
        {line.words[1] for line in lines if line.words[0] in ("use_backend", "default_backend")},
        set(re.findall(r"(?:\b(?:table|track)\s+|[(,])([\w.:-]+)(?![\w.:(-])", not_renamed)),
        set(re.findall(r"[\w.:-]+/[\w.:-]+", text)),
    )


def sections_to_copy(sections: Sequence[Section]) -> Iterator[tuple[Section, str]]:
    """Yield each frontend, backend and `listen` section that must be copied as it is, with the reason."""
    references = find_references(sections)
    proxies = [section for section in sections if section.kind in PROXY_KINDS]
    frontends = unique_names(section.name for section in proxies if section.kind != "backend")
    backends = unique_names(section.name for section in proxies if section.kind != "frontend")
    for section in proxies:
        new_name = (frontends if section.kind == "frontend" else backends)[section.name]
        if reasons := [*obstacles(section, references), *needed_names(section, new_name, references)]:
            yield section, reasons[0]


def obstacles(section: Section, references: References) -> Iterator[str]:
    """Yield the reasons why the lines of a section would have another meaning in topology fields."""
    lines = [*section.inherited, *section.lines]
    if section.conditions or any(line.conditions for line in lines):
        yield "it depends on a condition (`.if`)"
    if any(line.has_variable for line in lines):
        yield "it uses an environment variable"
    if section.has("server-template"):
        yield "it has a `server-template`"
    for start, pattern in ORDERED_GLOBALS.items():
        for setting in (name for name in references.settings if name.startswith(start)):
            if any(re.search(pattern, line.text) for line in lines):
                yield f"it must follow `{setting}` of the `global` section"
    if section.kind == "listen" and section.name in references.targets and any(map(is_rule, section.lines)):
        yield "its rules also apply to requests from other frontends"


def is_rule(line: Line) -> bool:
    """Return whether a line of a `listen` section would move to the frontend, although it may affect a backend."""
    return not is_backend_setting(line) and line.words[0] not in ("bind", "mode", "timeout", "log")


def needed_names(section: Section, new_name: str, references: References) -> Iterator[str]:
    """Yield a reason if a line needs a name that the topology would change."""
    if section.name in references.names and (new_name != section.name or section.kind == "listen"):
        yield "other lines refer to its name"
    servers = unique_names((line.words[1] for line in section.lines if line.starts_with("server")), "server")
    text = "\n".join(line.text for line in (*section.inherited, *section.lines))
    renamed = {old for old, new in servers.items() if old != new}
    named = {
        name for name in renamed if name in references.names or f"{section.name}/{name}" in references.servers
    }
    if named or (renamed and re.search(SERVER_NAME_USES, text, re.MULTILINE)):
        yield "other lines refer to the names of its servers"
