"""The documentation has valid links, commands and examples."""

import re
import shlex
import tomllib
from collections.abc import Iterator
from pathlib import Path

import click
import pytest

from cluster_cli.base.errors import Exit
from cluster_cli.base.outcome import Outcome
from cluster_cli.commands.main import cluster
from cluster_cli.commands.reference_verbs import verbs_page
from cluster_cli.commands.verbs import VERBS
from cluster_cli.contract.connection import Access
from cluster_cli.operations.status.gather import build_document
from cluster_cli.operations.status.questions import node_queries
from cluster_cli.render.hosts import render
from cluster_cli.render.load import parse
from cluster_cli.render.stages import STAGES
from tests.paths import ROOT
from tests.unit.docs.pages import ALL_PAGES, DOCS, PAGES, blocks, prose, relative_name, slug

INLINE = re.compile(r"`([^`\n]+)`")
LINK = re.compile(r"\]\(([^)\s]+)\)")
CALL = re.compile(r"(?:^|[\s`($])cluster ((?:--debug )?(?:-h|--[a-z]+|[a-z]+)\b.*)")
SHELL_OPERATORS = {"|", "||", "&&", ";", "&", ">", "2>", "#", "--", "<"}


def links(path: Path) -> Iterator[tuple[Path, str]]:
    """Return the relative links of a page as pairs of file and anchor."""
    for target in LINK.findall(INLINE.sub("", prose(path))):
        if "://" not in target and not target.startswith("mailto:"):
            file, _, anchor = target.partition("#")
            yield ((path.parent / file).resolve() if file else path), anchor


def calls(path: Path, *, shell_only: bool = False) -> Iterator[str]:
    """Return the arguments of all `cluster` commands on the page."""
    for block in blocks(path, *(["sh"] if shell_only else [])):
        for line in block.replace("\\\n", " ").splitlines():
            yield from CALL.findall(line)
    if not shell_only:
        spans = (span for span in INLINE.findall(prose(path)) if span.startswith("cluster "))
        yield from (span.removeprefix("cluster ") for span in spans)


def split_command(call: str) -> list[str]:
    """Return the words of one command, up to the next shell operator or comment."""
    try:
        words = shlex.split(call, comments=False)
    except ValueError:  # a sentence with an apostrophe
        words = call.split()
    args = []
    for word in words:
        if word in SHELL_OPERATORS or word.startswith(("#", ">", "|")):
            break
        args.append(word.rstrip(";)`,:."))
        if word.endswith((";", ")")):
            break
    return args


def usage_errors(call: str) -> Iterator[str]:
    """Return the usage errors in one `cluster` command: unknown commands, options or option values."""
    words = [word for word in split_command(call) if word != "--debug"]
    verb = words[0] if words else ""
    context = click.Context(cluster, info_name="cluster")
    command = cluster if verb.startswith("-") else cluster.get_command(context, verb)
    if command is None:
        yield f"there is no verb {verb}"
        return
    while isinstance(command, click.Group) and words[1:] and re.fullmatch("[a-z][a-z-]*", words[1]):
        if words[1] not in command.commands:
            yield f"{words[0]} has no subcommand {words[1]}"
            return
        command, words = command.commands[words[1]], words[1:]
    params = {
        option: param for param in command.get_params(context) for option in (*param.opts, *param.secondary_opts)
    }
    for i, word in enumerate(words):
        option, _, value = word.partition("=")
        if not re.fullmatch(r"--?[a-z][a-z-]*", option):
            continue
        if option not in params:
            yield f"{verb} has no option {option}"
            continue
        choice = params[option].type
        value = value or (words[i + 1] if i + 1 < len(words) else "")
        if isinstance(choice, click.Choice) and value.islower() and value not in choice.choices:
            yield f"{verb} {option} does not take {value}"


def parser_error(call: str) -> str:
    """Return what click says of a complete command, such as a missing argument; "" if it accepts it."""
    command, words = cluster, split_command(call.replace(" -- ", " REST -- "))
    context = click.Context(cluster, info_name="cluster")
    try:
        while True:
            values, words, _ = command.make_parser(context).parse_args(words)
            if not (isinstance(command, click.Group) and words):
                break
            if not (command := command.get_command(context, words[0])):
                return f"there is no command {words[0]}"
            context, words = click.Context(command, context, **command.context_settings), words[1:]
    except click.UsageError as error:
        return error.message
    required = [param.name for param in command.params if param.required]
    missing = [name for name in required if not isinstance(values.get(name), str | tuple | list)]
    return f"too many words: {words}" if words else f"it lacks {missing}" * bool(missing and "help" not in values)


@pytest.mark.parametrize("path", ALL_PAGES, ids=relative_name)
def test_link_targets_exist(path: Path) -> None:
    for target, anchor in links(path):
        assert target.exists(), f"{relative_name(path)} links to {target}, which is not there"
        if anchor and target.suffix == ".md":
            headings = re.findall(r"^#+ (.*)$", target.read_text(encoding="utf-8"), re.MULTILINE)
            assert anchor in map(slug, headings), (
                f"{relative_name(path)} links to #{anchor} of {relative_name(target)}"
            )


@pytest.mark.parametrize("path", ALL_PAGES, ids=relative_name)
def test_commands_exist(path: Path) -> None:
    wrong = [f"cluster {call}: {text}" for call in calls(path) if is_command(call) for text in usage_errors(call)]
    wrong += [f"cluster {call}: {text}" for call in calls(path, shell_only=True) for text in usage_errors(call)]
    wrong += [f"cluster {call}: {text}" for call in calls(path, shell_only=True) if (text := parser_error(call))]
    assert wrong == []


def is_command(call: str) -> bool:
    """Return whether the text after the word "cluster" is a command. Outside shell blocks, it can be prose."""
    return call.split()[0] in VERBS


def test_the_checks_above_can_fail() -> None:
    assert list(usage_errors("upp shop")) == ["there is no verb upp"]
    assert list(usage_errors("up shop --fast")) == ["up has no option --fast"]
    assert list(usage_errors("up shop --only wep -n web1")) == ["up --only does not take wep"]
    assert list(usage_errors("secrets put word")) == ["secrets has no subcommand put"]
    assert parser_error("secrets set") == "it lacks ['name']"
    assert parser_error("secrets set word value") == "too many words: ['value']"
    assert list(usage_errors("exec -n web1 -- ls -l --all | sort")) == []
    assert list(usage_errors("status shop -o json | jq --arg")) == []


def test_make_targets_exist() -> None:
    targets = set(re.findall(r"^([a-z0-9]+):", (ROOT / "Makefile").read_text(encoding="utf-8"), re.MULTILINE))
    for path in ALL_PAGES:
        code = [*blocks(path, "sh"), *INLINE.findall(prose(path))]
        used = {word for text in code for word in re.findall(r"(?:^|\s)make ([a-z0-9]+)\b", text)}
        assert used <= targets, f"{relative_name(path)}: make {used - targets}"


def test_verbs_page_is_up_to_date() -> None:
    page = (DOCS / "reference" / "verbs.md").read_text(encoding="utf-8")
    assert page == verbs_page(), "run: make docs"


def test_every_verb_and_option_is_on_the_verbs_page() -> None:
    page = verbs_page()
    context = click.Context(cluster, info_name="cluster")
    for verb in VERBS:
        command = cluster.get_command(context, verb)
        assert command
        assert f"\n## {verb}\n" in page
        for option in (param for param in command.params if isinstance(param, click.Option)):
            assert any(name in page for name in option.opts if name.startswith("--"))


def test_every_page_is_reachable_from_the_readme() -> None:
    visited, pending = set(), [ROOT / "README.md"]
    while pending:
        page = pending.pop()
        if page.suffix == ".md" and page not in visited and page.is_file():
            visited.add(page)
            pending += [target for target, _ in links(page)]
    assert [relative_name(path) for path in PAGES if path not in visited] == []


def test_docs_contain_no_local_paths() -> None:
    for path in PAGES:
        assert not re.findall(r"/root/|/work/|/tmp/", path.read_text(encoding="utf-8")), relative_name(path)
    for path in DOCS.rglob("*.svg"):
        assert not re.findall(r"url\(.?http|/root/|/work/", path.read_text(encoding="utf-8")), relative_name(path)


def test_every_stage_is_explained_in_order() -> None:
    page = (DOCS / "explanation" / "flow.md").read_text(encoding="utf-8")
    section = page.partition("\n## Stages\n")[2].partition("\n## ")[0]
    assert re.findall(r"^\| `(\w+)` \|", section, re.MULTILINE) == [stage.name for stage in STAGES]


def test_files_named_in_explanations_exist() -> None:
    for path in [*sorted((DOCS / "explanation").glob("*.md")), ROOT / "CONTRIBUTING.md"]:
        named = [
            span for span in INLINE.findall(prose(path)) if re.match(r"(cluster_cli|tests|scripts)/\S+$", span)
        ]
        assert [span for span in named if not (ROOT / span).exists()] == [], relative_name(path)


def test_the_picture_of_the_architecture_has_the_layers_in_order() -> None:
    contracts = tomllib.loads((ROOT / "pyproject.toml").read_text())["tool"]["importlinter"]["contracts"]
    layers = [layer.split(" | ")[0] for layer in contracts[0]["layers"]]
    drawn = re.findall(r'"bold">(\w+)<', (DOCS / "pictures/architecture.svg").read_text())
    assert drawn[: len(layers)] == layers


def test_every_exit_code_is_explained() -> None:
    page = (DOCS / "reference" / "exit-codes.md").read_text(encoding="utf-8")
    for code in Exit:
        assert f"| {int(code)} | {code.name.lower().replace('_', ' ')} |" in page


def test_every_field_of_status_is_explained() -> None:
    page = (DOCS / "reference" / "status.md").read_text(encoding="utf-8")
    topology = parse((ROOT / "inventories/lab/topology.yml").read_text(encoding="utf-8"))
    inventory = render(topology, Access("/t", "/s", "/k", "/r", "/l"))
    system = {"system": Outcome(0, "0.1\n5.0\n7%\n", "")}
    outcomes = {
        h.name: {key: Outcome(0, "", "") for key in node_queries(topology, h)} | system for h in inventory.hosts
    }
    for path in fields(build_document(topology, inventory, outcomes)):
        assert re.search(rf"[`.]{re.escape(path)}(\[\])?`", page), f"{path} is not explained"


def fields(document: object) -> Iterator[str]:
    """Return the fixed keys of a document. Keys that are names of nodes, addresses or units are left out."""
    if isinstance(document, dict):
        for key, value in document.items():
            if not isinstance(value, dict) and not re.fullmatch(r"(lb|web|ops)\d|edge|shop|[\d.]+", key):
                yield key
            yield from fields(value)


def test_every_decision_is_in_the_index() -> None:
    index = (DOCS / "adr" / "README.md").read_text(encoding="utf-8")
    rows = re.findall(r"^\| \[(\d{4})\]\((\S+)\) \| (.+) \|$", index, re.MULTILINE)
    paths = sorted((DOCS / "adr").glob("0*.md"))
    assert [file for _, file, _ in rows] == [path.name for path in paths]
    for (number, _, title), path in zip(rows, paths, strict=True):
        assert path.read_text(encoding="utf-8").splitlines()[0] == f"# {number} {title}"


def test_every_mentioned_adr_exists() -> None:
    """The search also covers code, roles and scripts, which mention decision records (ADRs) without links."""
    existing = {path.name[:4] for path in (DOCS / "adr").glob("0*.md")}
    for folder in ("cluster_cli", "docs", "playbooks", "roles", "scripts"):
        for path in (ROOT / folder).rglob("*"):
            if path.is_file() and path.suffix not in {".pyc", ".json"}:
                mentioned = set(re.findall(rb"(?:ADR |adr/)(\d{4})", path.read_bytes()))
                assert {number.decode() for number in mentioned} <= existing, relative_name(path)
