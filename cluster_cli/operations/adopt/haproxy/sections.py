"""Parse haproxy's configuration files into sections (haproxy's configuration manual, section 2)."""

import shlex
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from cluster_cli.operations.adopt.source import ReviewNote, SourceLine

SECTION_KINDS = frozenset(
    [
        "global",
        "defaults",
        "frontend",
        "backend",
        "listen",
        "userlist",
        "peers",
        "resolvers",
        "mailers",
        "cache",
        "http-errors",
        "program",
        "ring",
        "fcgi-app",
        "crt-store",
        "log-forward",
        "log-profile",
        "traces",
        "acme",
    ]
)
PROXY_KINDS = frozenset({"frontend", "backend", "listen"})


@dataclass(frozen=True)
class Line:
    """A configuration line, split into words. `text` is the line as written, without a trailing comment."""

    words: tuple[str, ...]
    text: str
    source: SourceLine

    def starts_with(self, *words: str) -> bool:
        """Return whether the line begins with these words."""
        return self.words[: len(words)] == words


@dataclass
class Section:
    """A section of haproxy's configuration.

    Attributes:
        inherited: The lines of the `defaults` section that applies to this section.
        template: The name of that `defaults` section, if the header selects it with `from`.
    """

    kind: str
    name: str
    source: SourceLine
    lines: list[Line] = field(default_factory=list)
    inherited: list[Line] = field(default_factory=list)
    template: str = ""

    def copy(self) -> "Section":
        """Return a copy from which lines can be removed without changing this section."""
        return Section(self.kind, self.name, self.source, list(self.lines), self.inherited, self.template)

    def has(self, *words: str) -> bool:
        """Return whether the section itself has a line that begins with these words."""
        return any(line.starts_with(*words) for line in self.lines)

    def pop_all(self, *words: str) -> list[Line]:
        """Remove and return the lines that begin with `words`. If there are none, search `inherited` instead."""
        matches = [line for line in self.lines if line.starts_with(*words)]
        self.lines = [line for line in self.lines if not line.starts_with(*words)]
        return matches or [line for line in self.inherited if line.starts_with(*words)]

    def pop_last(self, *words: str) -> Line | None:
        """Remove the lines that begin with these words, and return the last one, which overrides the others."""
        matches = self.pop_all(*words)
        return matches[-1] if matches else None


def parse_sections(node: str, files: Mapping[str, str]) -> tuple[list[Section], list[ReviewNote]]:
    """Return the sections of all files, and the lines that cannot be read."""
    sections: list[Section] = []
    unreadable: list[ReviewNote] = []
    defaults: dict[str, Section] = {}
    last_defaults: Section | None = None
    for line in parse_lines(node, files, unreadable):
        if line.words[0] in SECTION_KINDS:
            name = line.words[1] if len(line.words) > 1 else ""
            section = Section(line.words[0], name, line.source)
            template = line.words[line.words.index("from") + 1] if "from" in line.words[1:-1] else ""
            parent = defaults.get(template, last_defaults)
            if parent and (section.kind in PROXY_KINDS or template):
                section.inherited, section.template = [*parent.inherited, *parent.lines], template
            if section.kind == "defaults":
                last_defaults = defaults[name] = section
            sections.append(section)
        elif sections:
            sections[-1].lines.append(line)
        else:
            unreadable.append(ReviewNote(line.source, line.text, "it is outside any section"))
    return sections, unreadable


def parse_lines(node: str, files: Mapping[str, str], unreadable: list[ReviewNote]) -> Iterator[Line]:
    """Yield the lines that are not empty. Add those with an unclosed quotation mark to `unreadable`."""
    for path, text in files.items():
        for number, raw in enumerate(text.splitlines(), 1):
            source = SourceLine(node, path, number)
            try:
                words = tuple(shlex.split(raw, comments=True))
            except ValueError:
                unreadable.append(ReviewNote(source, raw.strip(), "a quotation mark is not closed"))
                continue
            if words:
                yield Line(words, without_comment(raw).strip(), source)


def without_comment(raw: str) -> str:
    """Return a line without the comment at its end."""
    quote = ""
    for position, char in enumerate(raw):
        if char in "\"'" and quote in ("", char) and raw[position - 1 : position] != "\\":
            quote = "" if quote else char
        elif char == "#" and not quote and raw[position - 1 : position] != "\\":
            return raw[:position]
    return raw
