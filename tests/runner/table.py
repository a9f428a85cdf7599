"""Write the page of what is supported and tested, from the record of passes."""

import re
from collections.abc import Iterator, Mapping

from cluster_cli.platforms import PLATFORMS
from cluster_cli.services import SERVICES
from tests.conformance.edits import edits_by_example
from tests.conformance.examples import examples
from tests.paths import ROOT
from tests.runner.catalogue import all_groups
from tests.runner.coverage import coverage_section
from tests.runner.group import When
from tests.runner.limits import known_limits
from tests.runner.record import Pass, read_record
from tests.runner.runs import SHORT_KINDS, short_form

PAGE = ROOT / "docs/reference/supported.md"
INTRODUCTION = """# What is supported and tested

The test runner writes this page from its record, `tests/runner/passed.json`. A cell shows the date and the commit
of the last pass. "Flaky" means that the group passed only at the second try. "No record" means that the runner has
not seen it pass.

Nodes are systemd containers unless a row says otherwise. A killed container keeps its page cache, so these tests
do not show a missing fsync.

## Systems

| System | `release` | State |
|---|---|---|
"""
SERVICES_HEAD = """
To try a system that has never been run, see [the guide](../how-to/operating-systems.md#try-a-system-in-a-lab).

## Services

The conformance suite sets up each service and repeats the run. Where that applies, it also kills a node under a
client, replaces a node, restores a backup, and removes the service. With data and work in place, it
tries the edits that could lose them. For access, it knocks at every port without a credential, looks for data and
passwords in the packets between the nodes, and removes accounts under their clients. The upgrade replaces the
C library on all nodes, under the services' clients, and the dashboards' queries must return data.

| Service | Roles | System | Example | Last pass | Edits | Access | Upgrade |
|---|---|---|---|---|---|---|---|
"""
OTHERS = """
## Other groups of tests

A drill is the same group with all its faults, and without the shortcuts that make a lab quick.

| Group | What it shows | Short form | Drill |
|---|---|---|---|
"""
RUNS = """
## Duration

The minutes are the sum of the groups' last passes. Most groups of the release run go two at a time.

| Run | Groups with a pass | Minutes |
|---|---|---|
"""
LIMITS = """
## Known limits

These groups do not pass.

| Group | Reason |
|---|---|
"""
SOFTWARE = re.compile(r"^# Software: (.+)$", re.MULTILINE)  # in an example: what the system itself lacks


def cell(entry: Pass | None) -> str:
    if entry is None:
        return "no record"
    notes = ", **flaky**" * entry.flaky + f"; **failed** on `{entry.failed_on}`" * bool(entry.failed_on)
    return f"{entry.date}, `{entry.commit}`{notes}"


def system_rows() -> Iterator[str]:
    for release, platform in PLATFORMS.items():
        state = "tested" if platform.is_tested else "run only in the examples below that name it"
        state = state if platform.has_been_run else "**never run**; written from published package lists"
        yield f"| {platform.title} | `{release}` | {state} |\n"


def service_rows(record: Mapping[str, Pass]) -> Iterator[str]:
    found = examples().values()
    for service in SERVICES:
        for example in (example for example in found if service in example.services):
            roles = ", ".join(role for role in service.roles if role in example.roles)
            link = f"[{example.name}](../../{example.path.relative_to(ROOT)})"
            releases = sorted({example.topology.release_of(node) for node in example.topology.nodes})
            systems = ", ".join(PLATFORMS[release].title for release in releases)
            systems += "".join(f", with {text}" for text in SOFTWARE.findall(example.path.read_text()))
            last_pass = cell(record.get(f"conformance/{example.name}"))
            edits = cell(record.get(f"edits/{example.name}")) * (example.name in edits_by_example(service.name))
            access = cell(record.get(f"access/{example.name}")) * example.topology.firewall.enabled
            others = f"{access} | {cell(record.get(f'upgrades/{example.name}'))}"
            yield f"| `{service.name}` | {roles} | {systems} | {link} | {last_pass} | {edits} | {others} |\n"


def other_rows(record: Mapping[str, Pass]) -> Iterator[str]:
    listed = {group.name: group for group in all_groups() if group.when is not When.NAMED}
    for kind in SHORT_KINDS:
        for drill in (group for group in listed.values() if group.kind == kind):
            short = short_form(drill)
            name, short_cell = (short, cell(record.get(short))) if short in listed else (drill.name, "")
            run = " (long run)" * drill.is_long
            yield f"| `{name}` | {drill.about} | {short_cell} | {cell(record.get(drill.name))}{run} |\n"


def run_rows(record: Mapping[str, Pass]) -> Iterator[str]:
    listed = [group for group in all_groups() if group.when is not When.NAMED]
    checks = [group for group in listed if group.when is When.CHECK]
    runs = {f"`{group.name}`, in `make test`": [group] for group in checks} | {
        "`make test-release`": [group for group in listed if not group.is_long],
        "`make test-long`": [group for group in listed if group.is_long],
    }
    for title, groups in runs.items():
        passes = [record[group.name] for group in groups if group.name in record]
        minutes = sum(entry.seconds for entry in passes) / 60
        yield f"| {title} | {len(passes)} of {len(groups)} | {minutes:,.0f} |\n"


def limit_rows(limits: Mapping[str, str]) -> Iterator[str]:
    yield LIMITS if limits else ""
    yield from (f"| `{name}` | {reason} |\n" for name, reason in limits.items())


def page(record: Mapping[str, Pass]) -> str:
    tables = [INTRODUCTION, *system_rows(), SERVICES_HEAD, *service_rows(record), OTHERS, *other_rows(record)]
    return "".join([*tables, RUNS, *run_rows(record), *limit_rows(known_limits()), coverage_section(record)])


def write_table() -> None:
    PAGE.write_text(page(read_record()))


if __name__ == "__main__":
    write_table()
