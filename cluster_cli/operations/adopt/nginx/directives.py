"""Parse nginx's configuration files into directives. An `include` is replaced by the included directives."""

import fnmatch
import itertools
import posixpath
import tempfile
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from cluster_cli.operations.adopt.source import Left, SourceLine

FOLDER, MAIN = "/etc/nginx", "/etc/nginx/nginx.conf"
DEEPEST = 10  # levels of includes


@dataclass(frozen=True)
class Directive:
    """A directive with its arguments. `block` has the directives in its braces, or is None without braces."""

    name: str
    args: tuple[str, ...]
    block: tuple["Directive", ...] | None
    source: SourceLine

    def all(self, name: str) -> list["Directive"]:
        """Return the directives with this name in the block of this directive."""
        return [each for each in self.block or () if each.name == name]

    @property
    def sources(self) -> tuple[SourceLine, ...]:
        """Return the source line of this directive, and those of all directives in its block."""
        return (self.source, *(source for each in self.block or () for source in each.sources))

    @property
    def words(self) -> str:
        """Return the name and the arguments as one line, without the block."""
        return " ".join([self.name, *self.args])

    def text(self) -> str:
        """Return the directive as nginx reads it."""
        from crossplane.builder import build

        return str(build([self.payload()], indent=2)).strip()

    def payload(self) -> dict[str, Any]:
        """Return the directive in the format of crossplane."""
        found: dict[str, Any] = {"directive": self.name, "line": 1, "args": list(self.args)}
        return found if self.block is None else found | {"block": [each.payload() for each in self.block]}


def read(node: str, files: Mapping[str, str], left: list[Left]) -> list[Directive]:
    """Return the directives of nginx.conf. Add lines that cannot be read to `left`."""
    parsed = {path: parse(node, path, text, left) for path, text in files.items()}
    return list(expanded(node, parsed, MAIN, parsed.get(MAIN, ()), DEEPEST, itertools.count(1)))


def parse(node: str, path: str, text: str, left: list[Left]) -> list[dict[str, Any]]:
    """Return the directives of one file in the format of crossplane."""
    from crossplane import parse as parse_file

    with tempfile.NamedTemporaryFile("w", suffix=".conf", encoding="utf-8") as copy:
        copy.write(text)
        copy.flush()
        Path(copy.name).chmod(0o600)
        found = parse_file(copy.name, single=True, check_ctx=False, check_args=False)
    for error in found["errors"]:
        reason = str(error["error"]).partition(" in ")[0]
        left.append(Left(SourceLine(node, path, error["line"] or 1), "", f"nginx cannot read it: {reason}"))
    directives: list[dict[str, Any]] = found["config"][0]["parsed"]
    return directives


def expanded(
    node: str,
    parsed: Mapping[str, Any],
    path: str,
    directives: Iterable[Mapping[str, Any]],
    depth: int,
    numbers: Iterator[int],
) -> Iterator[Directive]:
    """Yield directives, with each `include` replaced by the included directives.

    Args:
        parsed: The directives of every file, by path.
        path: The file that `directives` come from.
        depth: How many more levels of includes are followed.
        numbers: A counter that tells directives on the same line apart.
    """
    for each in directives:
        if each["directive"] == "include" and depth:
            for included in matching(parsed, each["args"][0]):
                yield from expanded(node, parsed, included, parsed[included], depth - 1, numbers)
            continue
        block = tuple(expanded(node, parsed, path, each["block"], depth, numbers)) if "block" in each else None
        yield Directive(
            each["directive"], tuple(each["args"]), block, SourceLine(node, path, each["line"], next(numbers))
        )


def matching(paths: Iterable[str], pattern: str) -> list[str]:
    """Return the files that an `include` names. `*` does not match a slash."""
    full = posixpath.join(FOLDER, pattern)
    return [path for path in sorted(paths) if path.count("/") == full.count("/") and fnmatch.fnmatch(path, full)]
