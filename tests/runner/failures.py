"""List the failed tests in the logs of a run, each with its reason.

CI shows only the end of its output, so a run ends with this list.
"""

import re
from collections.abc import Iterator, Mapping

MAX_LINES, MAX_TESTS, WIDTH = 15, 4, 400
SUMMARY = re.compile(r"^=+ short test summary info =+$")
TEST = re.compile(r"^(?:FAILED|ERROR) (?:\S*/)?(\S+?(?:\[.*?\])?)(?: - (.*))?$")  # a line of pytest's summary
COMMAND_FAILED = re.compile(r"\bDone\(|\bexit \d+ after")  # as printed by tests/e2e/support/command.py
COMMAND_ERROR = re.compile(r'(?:"what": "|^ *error: )([^"\n]+)', re.MULTILINE)  # pytest indents the output
COMMAND_CAUSE = re.compile(r'(?:"why": "|^ *why: +)([^"\n]+)', re.MULTILINE)
TASK = re.compile(r"^TASK \[(.+)\] \**$")
NODE_FAILED = re.compile(r"^(\S+) +: ok=.* failed=[1-9]")  # in the summary of a playbook
TASK_FAILED = re.compile(r'^fatal: \[(\S+?)[\] ].*?"msg": "((?:[^"\\]|\\.)+)')
COMMAND_OUTPUT = re.compile(r'"std(?:err|out)": "((?:[^"\\]|\\.)+)')  # in the result of a failed task


def reason(text: str) -> str:
    """Return the first line of a failure, or the error of the command that failed, with its cause."""
    first = text.partition("\n")[0]
    error = COMMAND_ERROR.search(text) if COMMAND_FAILED.search(first) else None
    if not error:
        return first
    cause = COMMAND_CAUSE.search(text, error.end())
    return f"{error[1]}: {cause[1]}" if cause else error[1]


def failed_tests(log: str) -> Iterator[str]:
    """Yield the failed tests in the output of pytest, with their reasons."""
    lines = log.splitlines()
    starts = [number for number, line in enumerate(lines) if SUMMARY.match(line)]
    found: list[tuple[str, list[str]]] = []
    for line in lines[starts[-1] + 1 :] if starts else ():
        if test := TEST.match(line):
            found.append((test[1], [test[2] or ""]))
        elif found:
            found[-1][1].append(line)  # a reason may have several lines
    for name, text in found:
        yield f"{name}: {reason(chr(10).join(text))}"


def failed_task(log: str) -> Iterator[str]:
    """Yield the last Ansible task that failed on a node that did not recover, with its reason."""
    task, failures, failed = "", {}, []
    for line in log.splitlines():
        if found := TASK.match(line):
            task = found[1]
        elif found := TASK_FAILED.match(line):
            failures[found[1]] = ": ".join([f"{task} ({found[1]})", found[2], *COMMAND_OUTPUT.findall(line)])
        elif found := NODE_FAILED.match(line):
            failed.append(found[1])
    yield from [text for node, text in failures.items() if node in failed or not failed][-1:]


def last_lines(log: str) -> Iterator[str]:
    """Yield the last lines, as a fallback for logs that show no failed test or task."""
    yield from [line for line in log.splitlines() if line.strip()][-3:] or ["no output"]


def failures(name: str, log: str) -> list[str]:
    """Return the lines that describe the failures in a log."""
    found = next(filter(None, (list(read(log)) for read in (failed_tests, failed_task, last_lines))))
    more = [f"and {len(found) - MAX_TESTS} more"] if len(found) > MAX_TESTS else []
    return [f"{name}: {text}"[:WIDTH] for text in found[:MAX_TESTS] + more]


def all_failures(logs: Mapping[str, str]) -> list[str]:
    """Return a short list of the failures in several logs, which are given by the name of their group."""
    lines = [line for name, log in logs.items() for line in failures(name, log)]
    if len(lines) > MAX_LINES:
        lines[MAX_LINES - 1 :] = [f"and {len(lines) - MAX_LINES + 1} more lines"]
    return lines
