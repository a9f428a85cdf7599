"""Parse keepalived's configuration files into blocks (keepalived.conf(5))."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field

from cluster_cli.operations.adopt.keepalived_parameters import expand_parameters
from cluster_cli.operations.adopt.source import SourceLine

WORD = re.compile(r'"([^"]*)"|(\S+)')  # only double quotes join words


@dataclass
class Block:
    """A configuration line. If a block in braces follows it, `children` holds the lines of that block."""

    words: tuple[str, ...]
    text: str
    source: SourceLine
    children: list["Block"] = field(default_factory=list)

    def value(self, name: str, default: str = "") -> str:
        """Return the value of the setting `name` within the braces. The last of several lines applies."""
        values = [child.words[1] for child in self.children if child.words[0] == name and child.words[1:]]
        return values[-1] if values else default

    def has(self, name: str) -> bool:
        """Return whether the setting `name` occurs within the braces."""
        return any(child.words[0] == name for child in self.children)


def parse_blocks(node: str, files: Mapping[str, str]) -> list[Block]:
    """Return the blocks of all files. Comments begin with ! or #."""
    root = Block((), "", SourceLine(node, "", 0))
    for path, lines in expand_parameters(files):
        stack = [root]
        for number, raw in lines:
            for part in split_at_braces(raw):
                if part == "{":
                    stack.append(stack[-1].children[-1] if stack[-1].children else root)
                elif part == "}":
                    stack = stack[:-1] or [root]
                else:
                    words = tuple(quoted or plain for quoted, plain in WORD.findall(part))
                    stack[-1].children.append(Block(words, part, SourceLine(node, path, number)))
    return root.children


def split_at_braces(raw: str) -> Iterator[str]:
    """Split a line at its braces. Yield each brace and the text between the braces, but not the comment."""
    quoted, text = False, ""
    for char in raw:
        quoted ^= char == '"'
        if char in "!#" and not quoted:
            break
        if char in "{}" and not quoted:
            yield from filter(None, [text.strip()])
            yield char
            text = ""
        else:
            text += char
    yield from filter(None, [text.strip()])
