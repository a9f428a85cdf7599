"""Copy haproxy sections to the load balancer's `config` field if no other topology field can express them."""

from collections.abc import Collection, Iterable, Iterator, Mapping

from cluster_cli.operations.adopt.haproxy.conditions import Conditions, with_directives
from cluster_cli.operations.adopt.haproxy.covered import (
    PASSWORD_NOT_COPIED,
    STATISTICS_ADVICE,
    has_password,
    secret_warnings,
)
from cluster_cli.operations.adopt.haproxy.lines import BEFORE_BACKEND_NAME, sources_of
from cluster_cli.operations.adopt.haproxy.sections import PROXY_KINDS, Line, Section
from cluster_cli.operations.adopt.names import replace_names
from cluster_cli.operations.adopt.source import ReviewNote, Sourced, SourceLine


def copy_sections(
    sections: Iterable[Section], names: Mapping[str, str], used: Collection[SourceLine], notes: list[ReviewNote]
) -> Iterator[Sourced]:
    """Yield the text of each section. A section with passwords is skipped, and reported to the user in `notes`.

    Each proxy section is preceded by a copy of the `defaults` section that applies to it.

    Args:
        names: The topology name for each original backend name.
        used: The lines that other parts of the topology already express.
    """
    last_defaults, count = None, 0
    for section in sections:
        if any(has_password(line) for line in without_statistics(section, section.lines)):
            notes += [ReviewNote(line.source, line.words[0], PASSWORD_NOT_COPIED) for line in section.lines]
            continue
        defaults = without_statistics(section, section.inherited)
        if section.kind in PROXY_KINDS and defaults != last_defaults:
            last_defaults, count = defaults, count + 1
            new_sources = () if {*sources_of(defaults)} & {*used} else sources_of(defaults)
            notes += secret_warnings(defaults)
            # Rules are allowed only in a `defaults` section with a name, and the names must differ.
            header = f"defaults {section.template}-{count}" if section.template else "defaults"
            yield Sourced(section_text(header, (), defaults, names), section.source, new_sources)
        lines = without_statistics(section, section.lines)
        notes += [
            ReviewNote(line.source, "stats", STATISTICS_ADVICE) for line in section.lines if line not in lines
        ]
        notes += secret_warnings(lines)
        header = f"{section.kind} {section.name}".strip()
        yield Sourced(section_text(header, section.conditions, lines, names), section.source, sources_of(lines))


def without_statistics(section: Section, lines: Iterable[Line]) -> list[Line]:
    """Return the lines of a proxy section without its `stats` lines, which can contain a password."""
    return [line for line in lines if section.kind not in PROXY_KINDS or line.words[0] != "stats"]


def section_text(header: str, conditions: Conditions, lines: Iterable[Line], names: Mapping[str, str]) -> str:
    """Return the text of a section, with the backends renamed. `conditions` are those of the header."""
    body = ((replace_names(line.text, names, BEFORE_BACKEND_NAME), line.conditions) for line in lines)
    return "\n  ".join(with_directives([(header, conditions), *body]))
