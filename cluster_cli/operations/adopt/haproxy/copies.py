"""haproxy sections that a topology cannot express. They are copied to `config` as they are."""

from collections.abc import Collection, Iterable, Iterator, Mapping

from cluster_cli.operations.adopt.haproxy.covered import NO_PASSWORD, STATISTICS, has_password, possible_secrets
from cluster_cli.operations.adopt.haproxy.lines import BACKEND, sources_of
from cluster_cli.operations.adopt.haproxy.sections import PROXIES, Line, Section
from cluster_cli.operations.adopt.names import renamed
from cluster_cli.operations.adopt.source import From, Left, SourceLine


def copies(
    sections: Iterable[Section], names: Mapping[str, str], used: Collection[SourceLine], left: list[Left]
) -> Iterator[From]:
    """Yield the text of each section. Sections with passwords are added to `left` instead.

    Each proxy section is preceded by a copy of the `defaults` section that applies to it.

    Args:
        names: The topology name for each original backend name.
        used: The lines that other parts of the topology already express.
    """
    latest = None
    for section in sections:
        if any(has_password(line) for line in without_statistics(section, section.lines)):
            left += [Left(line.source, line.words[0], NO_PASSWORD) for line in section.lines]
            continue
        defaults = without_statistics(section, section.inherited)
        if section.kind in PROXIES and defaults and (section.template, defaults) != latest:
            latest = section.template, defaults
            only_here = () if {*sources_of(defaults)} & {*used} else sources_of(defaults)
            yield From(text(f"defaults {section.template}", defaults, names), section.source, only_here)
        lines = without_statistics(section, section.lines)
        left += [Left(line.source, "stats", STATISTICS) for line in section.lines if line not in lines]
        left += possible_secrets(lines)
        template = f" from {section.template}" if section.template else ""
        head = f"{section.kind} {section.name}".strip() + template
        yield From(text(head, lines, names), section.source, sources_of(lines))


def without_statistics(section: Section, lines: Iterable[Line]) -> list[Line]:
    """Return the lines of a proxy except those of its statistics page, which can have a password."""
    return [line for line in lines if section.kind not in PROXIES or line.words[0] != "stats"]


def text(head: str, lines: Iterable[Line], names: Mapping[str, str]) -> str:
    """Return the text of a section, with the backends renamed to their topology names."""
    return "\n  ".join([head.strip(), *(renamed(line.text, names, BACKEND) for line in lines)])
