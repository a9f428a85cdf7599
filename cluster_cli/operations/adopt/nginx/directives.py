"""Parse nginx's configuration files into directives. An `include` is replaced by the included directives."""

import fnmatch
import itertools
import posixpath
import re
import tempfile
import textwrap
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cluster_cli.operations.adopt.source import ReviewNote, SourceLine

CONFIG_DIR, MAIN_FILE = "/etc/nginx", "/etc/nginx/nginx.conf"
MAX_DEPTH = 10  # how deeply includes can be nested


@dataclass(frozen=True)
class Directive:
    """A directive with its arguments.

    `block` holds the directives in its braces. If the directive has no braces, `block` is None.
    """

    name: str
    args: tuple[str, ...]
    block: tuple["Directive", ...] | None
    source: SourceLine

    def all(self, name: str) -> list["Directive"]:
        """Return the directives with this name in this directive's block."""
        return [child for child in self.block or () if child.name == name]

    @property
    def sources(self) -> tuple[SourceLine, ...]:
        """Return the source line of this directive, and those of all directives in its block."""
        return (self.source, *(source for child in self.block or () for source in child.sources))

    @property
    def words(self) -> str:
        """Return the name and the arguments as one line, without the block."""
        return " ".join([self.name, *self.args])

    def text(self) -> str:
        """Return the directive in nginx's syntax, including its block."""
        if self.name.endswith("_by_lua_block"):
            return f"{' '.join([self.name, *map(quoted, self.args[:-1])])} {{{self.args[-1]}}}"
        arguments = " ".join(map(quoted, self.args))
        head = f"if ({arguments})" if self.name == "if" else f"{quoted(self.name)} {arguments}".rstrip()
        if self.block is None:
            return f"{head};"
        return "\n".join([f"{head} {{", *(textwrap.indent(child.text(), "  ") for child in self.block), "}"])


def quoted(word: str) -> str:
    """Return a word in nginx's syntax. The parser keeps backslashes, except before a quotation mark."""
    if re.fullmatch(r"""[^\s"'#;{}]+""", word):
        return word
    escapes = {'"': '\\"', "\n": "\\n"}
    return '"' + re.sub(r'\\.|["\n]', lambda match: escapes.get(match[0], match[0]), word) + '"'


def parse_config(node: str, files: Mapping[str, str], notes: list[ReviewNote]) -> list[Directive]:
    """Return the directives of nginx.conf. Add a review note for each line that cannot be parsed."""
    parsed = {path: parse_directives(node, path, text, notes) for path, text in files.items()}
    notes += [
        note for path, directives in parsed.items() for note in missing_includes(node, parsed, path, directives)
    ]
    return list(expand_includes(node, parsed, MAIN_FILE, parsed.get(MAIN_FILE, ()), MAX_DEPTH, itertools.count(1)))


def parse_directives(node: str, path: str, text: str, notes: list[ReviewNote]) -> list[dict[str, Any]]:
    """Return the directives of one file in the format of the crossplane library."""
    from crossplane import parse as parse_file

    with tempfile.NamedTemporaryFile("w", suffix=".conf", encoding="utf-8") as copy:
        copy.write(text)
        copy.flush()
        Path(copy.name).chmod(0o600)
        result = parse_file(copy.name, single=True, check_ctx=False, check_args=False)
    for error in result["errors"]:
        reason = str(error["error"]).partition(" in ")[0]
        notes.append(ReviewNote(SourceLine(node, path, error["line"] or 1), "", f"nginx cannot read it: {reason}"))
    directives: list[dict[str, Any]] = result["config"][0]["parsed"]
    return directives


def missing_includes(
    node: str, parsed: Mapping[str, Any], path: str, directives: Iterable[Mapping[str, Any]]
) -> Iterator[ReviewNote]:
    """Yield a review note for each `include` of a single file that was not read."""
    for item in directives:
        yield from missing_includes(node, parsed, path, item.get("block", ()))
        name = item["args"][0] if item["directive"] == "include" else "*"
        if not set(name) & set("*?[") and not matching_paths(parsed, name):
            reason = "it is not in the topology: the file is missing, or larger than 1 MiB"
            yield ReviewNote(SourceLine(node, path, item["line"]), f"include {name}", reason)


def expand_includes(
    node: str,
    parsed: Mapping[str, Any],
    path: str,
    directives: Iterable[Mapping[str, Any]],
    depth: int,
    counter: Iterator[int],
) -> Iterator[Directive]:
    """Yield directives, with each `include` replaced by the included directives.

    Args:
        parsed: The directives of every file, by path.
        path: The file that `directives` come from.
        depth: How many more levels of includes are followed.
        counter: A counter that tells directives on the same line apart.
    """
    for item in directives:
        if item["directive"] == "include" and depth:
            for included in matching_paths(parsed, item["args"][0]):
                yield from expand_includes(node, parsed, included, parsed[included], depth - 1, counter)
            continue
        block = (
            tuple(expand_includes(node, parsed, path, item["block"], depth, counter)) if "block" in item else None
        )
        yield Directive(
            item["directive"], tuple(item["args"]), block, SourceLine(node, path, item["line"], next(counter))
        )


def matching_paths(paths: Iterable[str], pattern: str) -> list[str]:
    """Return the paths that match the pattern of an `include`. In the pattern, `*` does not match a slash."""
    full = posixpath.join(CONFIG_DIR, pattern)
    return [path for path in sorted(paths) if path.count("/") == full.count("/") and fnmatch.fnmatch(path, full)]
