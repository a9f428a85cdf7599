"""The sections of haproxy's configuration files (haproxy's configuration manual, section 2)."""

import shlex
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from cluster_cli.operations.adopt.source import Left, SourceLine

KINDS = frozenset(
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
PROXIES = frozenset({"frontend", "backend", "listen"})


@dataclass(frozen=True)
class Line:
    """A configuration line, split into words. `text` is the line as written, without a trailing comment."""

    words: tuple[str, ...]
    text: str
    source: SourceLine

    def begins(self, *words: str) -> bool:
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
        return any(line.begins(*words) for line in self.lines)

    def take(self, *words: str) -> list[Line]:
        """Remove and return the lines that begin with these words. If there are none, return inherited ones."""
        own = [line for line in self.lines if line.begins(*words)]
        self.lines = [line for line in self.lines if not line.begins(*words)]
        return own or [line for line in self.inherited if line.begins(*words)]

    def last(self, *words: str) -> Line | None:
        """Remove the lines that begin with these words, and return the last one: it overrides the others."""
        found = self.take(*words)
        return found[-1] if found else None


def read(node: str, files: Mapping[str, str]) -> tuple[list[Section], list[Left]]:
    """Return the sections of all files, and the lines that cannot be read."""
    sections: list[Section] = []
    unread: list[Left] = []
    defaults: dict[str, Section] = {}
    latest: Section | None = None
    for line in lines(node, files, unread):
        if line.words[0] in KINDS:
            name = line.words[1] if len(line.words) > 1 else ""
            section = Section(line.words[0], name, line.source)
            named = line.words[line.words.index("from") + 1] if "from" in line.words[1:-1] else ""
            applying = defaults.get(named, latest)
            if applying and (section.kind in PROXIES or named):
                section.inherited, section.template = [*applying.inherited, *applying.lines], named
            if section.kind == "defaults":
                latest = defaults[name] = section
            sections.append(section)
        elif sections:
            sections[-1].lines.append(line)
        else:
            unread.append(Left(line.source, line.text, "it is in no section"))
    return sections, unread


def lines(node: str, files: Mapping[str, str], unread: list[Left]) -> Iterator[Line]:
    """Yield the lines that are not empty. Add those with an unclosed quotation mark to `unread`."""
    for path, text in files.items():
        for number, raw in enumerate(text.splitlines(), 1):
            source = SourceLine(node, path, number)
            try:
                words = tuple(shlex.split(raw, comments=True))
            except ValueError:
                unread.append(Left(source, raw.strip(), "a quotation mark is not closed"))
                continue
            if words:
                yield Line(words, without_comment(raw).strip(), source)


def without_comment(raw: str) -> str:
    """Return a line without the comment at its end."""
    quote = ""
    for position, letter in enumerate(raw):
        if letter in "\"'" and quote in ("", letter) and raw[position - 1 : position] != "\\":
            quote = "" if quote else letter
        elif letter == "#" and not quote and raw[position - 1 : position] != "\\":
            return raw[:position]
    return raw
