"""Find all groups of tests. A new example, test module or scenario is a group without being listed here."""

import ast
import re
from collections.abc import Iterator, Sequence
from dataclasses import replace
from fnmatch import fnmatchcase
from functools import cache

from cluster_cli.providers.containers.image import TEST_IMAGE_VARIABLE
from tests.conformance.edits import edits_by_example
from tests.conformance.examples import examples
from tests.e2e.support.variants import VARIABLE
from tests.paths import ROOT
from tests.runner import molecule
from tests.runner.files import declared_owners, relative, with_support
from tests.runner.group import Group, When
from tests.runner.runs import divided

CORE = ("conformance/web", "conformance/database")
EDITS, EDIT_STEP = "tests/conformance/edits", "test_an_edit_loses_nothing_without_a_question"
STEPS, ACCESS = "tests/conformance/test_steps.py", "tests/conformance/access"
UPGRADE_STEPS = ("test_its_dashboards_have_data", "test_it_is_upgraded_under_its_clients")
FIRST_STEPS = ("test_it_is_set_up_and_verified", "test_each_node_has_the_data_that_is_written")
SHARED_LABS = {  # the end-to-end modules that share a lab, by the name of their group
    "first": ("up", "faults"),
    "changes": ("recovery", "node_changes", "upgrade"),
    "small": ("access", "logs", "firewall"),
}
ONLY_IN_DRILLS = re.compile(r"^pytestmark = (\[\n)?.*\bonly_in_drills\b", re.MULTILINE)
NEEDS = re.compile(r"^# Needs: (\S+)$", re.MULTILINE)
VARIANTS = re.compile(r"^# Variants: (.+)$", re.MULTILINE)
COMPUTING = ("tests/golden", "tests/unit/topology", "tests/unit/operations/forecast")  # tests that never wait
# With -vv, pytest does not truncate the reasons in its summary.
PYTEST = ("pytest", "-vv", "-s", "--durations=25", "--durations-min=10", "-p", "no:cacheprovider")
# Gives a command the processor time that is left over. `nice` is not enough, because Linux first divides the time
# equally between sessions, and each group has its own session (see "autogroup" in sched(7)).
WHEN_IDLE = ("sh", "-c", '{ echo 19 >/proc/self/autogroup; } 2>/dev/null; exec nice -n 19 "$@"', "sh")


@cache
def all_groups() -> tuple[Group, ...]:
    """Return every group."""
    return tuple(divided([*checks(), *conformance(), *molecule.groups(), *end_to_end()]))


def named_groups(patterns: Sequence[str]) -> list[Group]:
    """Return the groups that have one of these names, kinds or patterns. Raise LookupError if one matches none."""
    found: list[Group] = []
    for pattern in patterns:
        listed = (group for group in all_groups() if group.when is not When.NAMED or group.name == pattern)
        if not (
            matching := [group for group in listed if pattern == group.kind or fnmatchcase(group.name, pattern)]
        ):
            similar = [group.name for group in all_groups() if pattern.rpartition("/")[2] in group.name]
            advice = (
                f"did you mean {' or '.join(similar)}?" if similar else "`scripts/test --list` shows all groups"
            )
            raise LookupError(f"there is no group {pattern}; {advice}")
        found += matching
    return list(dict.fromkeys(found))


def checks() -> Iterator[Group]:
    """Yield the groups that need no nodes. They use the processors while the labs wait."""
    files = relative(sorted([*ROOT.glob("tests/unit/**/test_*.py"), *ROOT.glob("tests/golden/test_*.py")]))
    # Hypothesis parses every module that its process has imported, so its tests run with those that import few.
    computing = [file for file in files if file.startswith(COMPUTING) or "\nfrom hypothesis" in read(file)]
    waiting = [file for file in files if file not in computing]
    pytest = ("pytest", "-q", "-p", "no:cacheprovider")
    yield Group("unit", When.CHECK, ("nice", "-n", "5", *pytest, *waiting), tests=tuple(waiting))
    yield Group("computing", When.CHECK, (*WHEN_IDLE, *pytest, *computing), tests=tuple(computing))
    yield Group("lint", When.CHECK, (*WHEN_IDLE, "scripts/lint"))


def conformance() -> Iterator[Group]:
    """Yield a group for each example of the conformance suite, and others for its access, upgrade and edits."""
    suite = relative(sorted(ROOT.glob("tests/conformance/*.py")))
    access = relative(sorted(ROOT.glob(f"{ACCESS}/*.py")))
    for example in examples().values():
        name, services = f"conformance/{example.name}", [service.name for service in example.services]
        when = When.DRILL if example.has_own_kernels else When.CHANGED
        argv = (*PYTEST, STEPS, "--example", example.name, "-k")
        group = Group(
            name,
            When.CORE if name in CORE else when,
            (*argv, f"not ({' or '.join((EDIT_STEP, *UPGRADE_STEPS))})"),
            f"The services {', '.join(services)}.",
            (*suite, *relative([example.path]), *services, *example.roles, *declared_owners().get(name, ())),
            tuple(file for file in suite if "/test_" in file),
            needs=tuple(NEEDS.findall(example.path.read_text())),
            is_heavy="\n# Heavy: " in example.path.read_text(),
            env={TEST_IMAGE_VARIABLE: ""} if example.has_own_kernels else {},  # it would only enlarge the disks
        )
        yield group
        if example.topology.firewall.enabled:
            yield replace(
                group,
                name=f"access/{example.name}",
                when=When.CHANGED,
                argv=(*PYTEST, ACCESS, "--example", example.name),
                owns=(*group.owns, *access),
                tests=tuple(file for file in access if "/test_" in file),
            )
        yield replace(
            group,
            name=f"upgrades/{example.name}",
            when=when,
            argv=(*argv, " or ".join((*FIRST_STEPS, *UPGRADE_STEPS))),
            owns=(*group.owns, "cluster_cli/operations/rolling/*", "cluster_cli/operations/upgrade/*"),
        )
        if edited := [service for service in services if example.name in edits_by_example(service)]:
            yield replace(
                group,
                name=f"edits/{example.name}",
                when=When.CHANGED,
                argv=(*argv, " or ".join((*FIRST_STEPS, EDIT_STEP))),
                owns=(*suite, *relative([example.path]), *edited, *(f"{EDITS}/{it}.yml" for it in edited)),
            )


def end_to_end() -> Iterator[Group]:
    """Yield two groups for each end-to-end module: a short one, and a drill with all faults and no shortcuts."""
    modules = {file[len("tests/e2e/test_") : -3]: (file,) for file in relative(ROOT.glob("tests/e2e/test_*.py"))}
    modules["canary"] = ("tests/audit/test_canary.py",)
    parts = {part for members in SHARED_LABS.values() for part in members}
    shared = {name: tuple(modules[part][0] for part in members) for name, members in SHARED_LABS.items()}
    for name, files in sorted((modules | shared).items()):
        about = " ".join((ast.get_docstring(ast.parse(read(file))) or "").partition("\n")[0] for file in files)
        owns, argv = (*with_support(files), *declared_owners().get(f"e2e/{name}", ())), (*PYTEST, *files)
        short, drill = (When.NAMED, When.NAMED) if name in parts else (When.CHANGED, When.DRILL)
        needs = tuple(NEEDS.findall("".join(map(read, files))))
        if not all(ONLY_IN_DRILLS.search(read(file)) for file in files):
            yield Group(f"e2e/{name}", short, argv, about, owns, files, needs=needs)
        variants = " ".join(VARIANTS.findall(read(files[0]))).split()
        for number, variant in enumerate(variants or [""]):
            env = {"CLUSTER_DRILL": "1", VARIABLE: variant}
            suffix, note = f"-{variant}" * bool(number), f" Drill: `{variant}`." * bool(variant)
            yield Group(f"drill/{name}{suffix}", drill, argv, about + note, owns, files, env, needs=needs)


def read(file: str) -> str:
    return (ROOT / file).read_text()
