"""Track haproxy's conditional blocks (haproxy's configuration manual, section 2.4).

A condition can depend on the version of haproxy and on its environment, so it is copied and never evaluated. A
block can span several sections. Each line therefore has its own conditions, from which the block is rebuilt.
"""

from collections.abc import Iterable, Iterator

# For each enclosing block, its directives up to the line's branch, for example ((".if A", ".else"),).
Conditions = tuple[tuple[str, ...], ...]
DIRECTIVES = (".if", ".elif", ".else", ".endif")


def after_directive(conditions: Conditions, directive: str) -> Conditions:
    """Return the conditions of the lines that follow one of DIRECTIVES."""
    if directive.startswith(".if"):
        return (*conditions, (directive,))
    if directive.startswith(".endif") or not conditions:
        return conditions[:-1]
    return (*conditions[:-1], (*conditions[-1], directive))


def with_directives(lines: Iterable[tuple[str, Conditions]]) -> Iterator[str]:
    """Yield the texts of lines, with the directives that give each line its conditions."""
    current: Conditions = ()
    for text, wanted in lines:
        while current and not leads_to(current, wanted):
            current = current[:-1]
            yield ".endif"
        if current:
            yield from wanted[len(current) - 1][len(current[-1]) :]
        yield from (directive for block in wanted[len(current) :] for directive in block)
        yield text
        current = wanted
    yield from [".endif"] * len(current)


def leads_to(current: Conditions, wanted: Conditions) -> bool:
    """Return whether the wanted conditions can be reached without closing the innermost block."""
    last = len(current) - 1
    return (
        len(wanted) > last and wanted[:last] == current[:last] and wanted[last][: len(current[-1])] == current[-1]
    )
