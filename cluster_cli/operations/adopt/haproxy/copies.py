"""Copy haproxy sections to the load balancer's `config` field if no other topology field can express them."""

from collections.abc import Collection, Iterable, Iterator, Mapping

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
    last_defaults = None
    for section in sections:
        if any(has_password(line) for line in without_statistics(section, section.lines)):
            notes += [ReviewNote(line.source, line.words[0], PASSWORD_NOT_COPIED) for line in section.lines]
            continue
        defaults = without_statistics(section, section.inherited)
        if section.kind in PROXY_KINDS and defaults and (section.template, defaults) != last_defaults:
            last_defaults = section.template, defaults
            new_sources = () if {*sources_of(defaults)} & {*used} else sources_of(defaults)
            yield Sourced(
                section_text(f"defaults {section.template}", defaults, names), section.source, new_sources
            )
        lines = without_statistics(section, section.lines)
        notes += [
            ReviewNote(line.source, "stats", STATISTICS_ADVICE) for line in section.lines if line not in lines
        ]
        notes += secret_warnings(lines)
        template = f" from {section.template}" if section.template else ""
        header = f"{section.kind} {section.name}".strip() + template
        yield Sourced(section_text(header, lines, names), section.source, sources_of(lines))


def without_statistics(section: Section, lines: Iterable[Line]) -> list[Line]:
    """Return the lines of a proxy section without its `stats` lines, which can contain a password."""
    return [line for line in lines if section.kind not in PROXY_KINDS or line.words[0] != "stats"]


def section_text(header: str, lines: Iterable[Line], names: Mapping[str, str]) -> str:
    """Return the text of a section, with the backends renamed to their topology names."""
    return "\n  ".join([header.strip(), *(replace_names(line.text, names, BEFORE_BACKEND_NAME) for line in lines)])
