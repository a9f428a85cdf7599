"""The blocks of keepalived's configuration files (keepalived.conf(5))."""

import shlex
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from cluster_cli.operations.adopt.keepalived_parameters import expanded
from cluster_cli.operations.adopt.source import SourceLine


@dataclass
class Block:
    """A configuration line. If a block in braces follows it, `inner` has the lines of that block."""

    words: tuple[str, ...]
    text: str
    source: SourceLine
    inner: list["Block"] = field(default_factory=list)

    def value(self, name: str, default: str = "") -> str:
        """Return the value of the setting `name` within the braces."""
        return next((each.words[1] for each in self.inner if each.words[0] == name and each.words[1:]), default)

    def has(self, name: str) -> bool:
        """Return whether the setting `name` occurs within the braces."""
        return any(each.words[0] == name for each in self.inner)


def blocks(node: str, files: Mapping[str, str]) -> list[Block]:
    """Return the blocks of all files. Comments begin with ! or #."""
    root = Block((), "", SourceLine(node, "", 0))
    for path, lines in expanded(files):
        stack = [root]
        for number, raw in lines:
            for part in parts(raw):
                if part == "{":
                    stack.append(stack[-1].inner[-1] if stack[-1].inner else root)
                elif part == "}":
                    stack = stack[:-1] or [root]
                else:
                    words = tuple(shlex.split(part)) if part.count('"') % 2 == 0 else tuple(part.split())
                    stack[-1].inner.append(Block(words, part, SourceLine(node, path, number)))
    return root.inner


def parts(raw: str) -> Iterator[str]:
    """Yield the braces of a line, and the texts between them."""
    quoted, text = False, ""
    for letter in raw:
        quoted ^= letter == '"'
        if letter in "!#" and not quoted:
            break
        if letter in "{}" and not quoted:
            yield from filter(None, [text.strip()])
            yield letter
            text = ""
        else:
            text += letter
    yield from filter(None, [text.strip()])
