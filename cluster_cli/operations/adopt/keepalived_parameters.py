"""Replace the parameters in keepalived's configuration files (keepalived.conf(5), "Parameter substitution")."""

import re
from collections.abc import Iterator, Mapping

DEFINITION = re.compile(r'\s*\$(\w+)\s*=\s*((?:"[^"]*"|[^!#])*)')  # the value ends at a comment
REFERENCE = re.compile(r"\$\{(\w+)\}|\$(\w+)(?!\S)")
MAX_DEPTH = 10  # how deeply parameters can be nested in other parameters


def expand_parameters(files: Mapping[str, str]) -> Iterator[tuple[str, list[tuple[int, str]]]]:
    """Yield each file's path and numbered lines, with known parameters replaced and their definitions removed.

    A parameter has the value of its most recent definition. If no definition has been seen yet, the last
    definition in any file is used. This fallback is needed because this function reads an included file only after
    the whole including file, so it can see a parameter's use before its definition.
    """
    by_path = {path: list(parse_statements(text)) for path, text in files.items()}
    values = {name: text for parsed in by_path.values() for _, name, text in parsed if name}
    for path, parsed in by_path.items():
        lines: list[tuple[int, str]] = []
        for number, name, text in parsed:
            if name:
                values[name] = text
            else:
                lines += [(number, line) for line in substitute(text, values).splitlines()]
        yield path, lines


def parse_statements(text: str) -> Iterator[tuple[int, str, str]]:
    """Yield (line number, name, value) for each definition, and (line number, "", line) for each other line."""
    lines = enumerate(text.splitlines(), 1)
    for number, line in lines:
        if match := DEFINITION.match(line):
            value = match[2].strip()
            while value.endswith("\\"):  # the definition continues on the next line
                value = f"{value[:-1]}\n{next(lines, (0, ''))[1].strip()}"
            yield number, match[1], value.strip()
        else:
            yield number, "", line


def substitute(text: str, values: Mapping[str, str]) -> str:
    """Return a text in which the known parameters are replaced by their values."""
    for _ in range(MAX_DEPTH):
        text = REFERENCE.sub(lambda match: values.get(match[1] or match[2], match[0]), text)
    return text
