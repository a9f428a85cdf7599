"""The summary at the end of a run: what ran, what was left out, and why tests failed."""

from collections.abc import Iterator, Mapping, Sequence
from textwrap import fill

from tests.runner.failures import all_failures
from tests.runner.group import Group
from tests.runner.process import Outcome

VERDICTS = {
    "passed": "passed",
    "skipped": "ran no test",
    "interrupted": "interrupted",
    "flaky": "FLAKY, passed only at the second try",
    "failed": "FAILED",
}


def listed(title: str, groups: Sequence[Group]) -> Iterator[str]:
    """Yield a paragraph that names these groups, unless there are none."""
    kinds = dict.fromkeys(group.kind for group in groups)
    names = {kind: ",".join(g.name.partition("/")[2] for g in groups if g.kind == kind) for kind in kinds}
    words = [f"{kind}: {text.replace(',', ', ')}" if text else kind for kind, text in names.items()]
    if groups:
        yield fill(f"{title} ({len(groups)}): {'; '.join(words)}", 115, subsequent_indent="    ")


def summary(outcomes: Sequence[Outcome], left_out: Mapping[str, Sequence[Group]]) -> Iterator[str]:
    """Yield the lines of the summary. `left_out` has the groups that did not run, by the reason."""
    for reason, groups in left_out.items():
        yield from listed(f"left out, {reason}", groups)
    for verdict, title in VERDICTS.items():
        yield from listed(title, [outcome.group for outcome in outcomes if outcome.verdict == verdict])
    yield from all_failures({outcome.group.name: outcome.failure for outcome in outcomes if outcome.failure})
