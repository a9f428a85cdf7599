"""Parse haproxy's configuration files into sections (haproxy's configuration manual, section 2)."""

import re
import shlex
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, field, replace

from cluster_cli.operations.adopt.haproxy.conditions import DIRECTIVES, Conditions, after_directive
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
QUOTED = r"""\\.|"(?:\\.|[^"\\])*"|'[^']*'"""  # an escaped character, or text in quotation marks
WORD = re.compile(rf"""(?:{QUOTED}|[^\s"'#\\])+""")
BEFORE_COMMENT = re.compile(rf"\s*((?:\s*(?>{WORD.pattern}))*)\s*(?:#.*)?")


@dataclass(frozen=True)
class Line:
    """A configuration line, split into words.

    Attributes:
        words: The words without their quotation marks.
        text: The line as written, without a trailing comment.
        conditions: The conditional blocks that enclose the line.
        names_edited_file: Whether the line names a file of the haproxy package that somebody has edited.
    """

    words: tuple[str, ...]
    text: str
    source: SourceLine
    conditions: Conditions = ()
    names_edited_file: bool = False

    @property
    def written_words(self) -> list[str]:
        """The words as written, with their quotation marks and backslashes."""
        return WORD.findall(self.text)

    @property
    def has_variable(self) -> bool:
        """Whether the line has an environment variable. haproxy expands those within double quotes."""
        parts = (part for part in re.findall(QUOTED, self.text) if part[0] == '"')
        return any("$" in re.sub(r"\\.", "", part) for part in parts)

    def starts_with(self, *words: str) -> bool:
        """Return whether the line begins with these words."""
        return self.words[: len(words)] == words


@dataclass
class Section:
    """A section of haproxy's configuration.

    Attributes:
        inherited: The lines of the `defaults` section that applies to this section.
        template: The name of that `defaults` section, if it has one.
        conditions: The conditional blocks that enclose the header.
    """

    kind: str
    name: str
    source: SourceLine
    lines: list[Line] = field(default_factory=list)
    inherited: list[Line] = field(default_factory=list)
    template: str = ""
    conditions: Conditions = ()

    def copy(self) -> "Section":
        """Return a copy from which lines can be removed without changing this section."""
        return replace(self, lines=list(self.lines))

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


def parse_sections(
    node: str, files: Mapping[str, str], edited_files: Collection[str] = ()
) -> tuple[list[Section], list[ReviewNote]]:
    """Return the sections of all files, and the lines that cannot be read."""
    sections: list[Section] = []
    unreadable: list[ReviewNote] = []
    defaults: dict[str, Section] = {}
    last_defaults: Section | None = None
    for line in parse_lines(node, files, unreadable):
        if line.words[0] in SECTION_KINDS:
            name = line.words[1] if len(line.words) > 1 else ""
            section = Section(line.words[0], name, line.source, conditions=line.conditions)
            template = line.words[line.words.index("from") + 1] if "from" in line.words[1:-1] else ""
            parent = defaults.get(template, last_defaults)
            # Conditional `defaults` sections are usually alternatives, so their lines are collected.
            is_alternative = section.kind == "defaults" and parent and section.conditions and parent.conditions
            if parent and (section.kind in PROXY_KINDS or template or is_alternative):
                section.inherited, section.template = [*parent.inherited, *parent.lines], parent.name
            if section.kind == "defaults":
                last_defaults = defaults[name] = section
            sections.append(section)
        elif sections:
            sections[-1].lines.append(replace(line, names_edited_file=line.words[-1] in edited_files))
        else:
            unreadable.append(ReviewNote(line.source, line.text, "it is outside any section"))
    return sections, unreadable


def parse_lines(node: str, files: Mapping[str, str], unreadable: list[ReviewNote]) -> Iterator[Line]:
    """Yield the lines that are not empty. Add those with an unclosed quotation mark to `unreadable`."""
    for path, content in files.items():
        conditions: Conditions = ()
        for number, raw in enumerate(content.split("\n"), 1):
            source, match = SourceLine(node, path, number), BEFORE_COMMENT.fullmatch(raw)
            if match is None:
                unreadable.append(ReviewNote(source, raw.split()[0], "a quotation mark is not closed"))
            elif words := tuple("".join(shlex.split(word)) for word in WORD.findall(match[1])):
                if words[0] in DIRECTIVES:
                    conditions = after_directive(conditions, match[1])
                else:
                    yield Line(words, match[1], source, conditions)
