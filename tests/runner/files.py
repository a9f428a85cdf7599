"""Find a group's own files: those whose change makes `make test` run the group."""

import hashlib
import re
import subprocess
from collections.abc import Iterable, Mapping, Sequence
from fnmatch import filter as matching
from functools import cache
from pathlib import Path

from ruamel.yaml import YAML

from tests.paths import ROOT
from tests.runner.group import Group

PLUGINS = "cluster_cli/collections/ansible_collections/cluster/core/plugins"
PLACES_OF_A_NAME = (
    *("roles/{}/*", "playbooks/{}.yml", "cluster_node/{}/*", "tests/testinfra/{}/*", f"{PLUGINS}/*/{{}}[._]*"),
    *("cluster_cli/services/{}[./]*", "cluster_cli/control/{}/*", "cluster_cli/topology/{}[s.]*"),
)
SUPPORT_IMPORT = re.compile(r"^from (?:tests\.e2e\.|\.)?(?:support)?\.?(\w*) import (\([^)]*\)|.*)", re.MULTILINE)
SHARED_SUPPORT = {"command", "peek", "lean", "abandoned"}  # every lab uses them, so the core groups test them


def git(*words: str) -> str:
    return subprocess.run(["git", *words], cwd=ROOT, capture_output=True, text=True, check=True).stdout


def relative(paths: Iterable[Path]) -> tuple[str, ...]:
    return tuple(str(path.relative_to(ROOT)) for path in paths)


@cache
def checkout_files() -> tuple[str, ...]:
    """Return the files of the checkout, including those that are not committed yet."""
    listed = git("ls-files", "-z", "--cached", "--others", "--exclude-standard").split("\0")
    return tuple(file for file in listed if (ROOT / file).is_file())


@cache
def declared_owners() -> Mapping[str, Sequence[str]]:
    owners: Mapping[str, Sequence[str]] = YAML(typ="safe").load(Path(__file__).with_name("owners.yml"))
    return owners


def with_support(tests: Iterable[str]) -> list[str]:
    """Return these test modules, and the end-to-end modules that they import, directly or not."""
    found = list(tests)
    for file in found:  # the list grows
        for module, names in SUPPORT_IMPORT.findall((ROOT / file).read_text()):
            for name in sorted(set(re.findall(r"\w+", module or names)) - SHARED_SUPPORT - {"conftest"}):
                paths = (f"tests/e2e/{name}.py", f"tests/e2e/support/{name}.py")
                found += [path for path in paths if path not in found and (ROOT / path).exists()]
    return found


@cache
def files_of(entry: str) -> tuple[str, ...]:
    """Return the files that an entry of owners.yml stands for. Pages are no part of them."""
    path = entry.replace("PLUGINS/", f"{PLUGINS}/").removeprefix("./")
    patterns = [path] if "/" in entry else [place.format(entry) for place in PLACES_OF_A_NAME]
    return tuple(
        file for pattern in patterns for file in matching(checkout_files(), pattern) if file[-3:] != ".md"
    )


def own_files(group: Group) -> list[str]:
    return sorted({file for entry in group.owns for file in files_of(entry)})


def fingerprint(group: Group) -> str:
    """Return a digest of the group's own files. Unlike a commit, it survives a rebase and a shallow clone."""
    digest = hashlib.sha256()
    for file in own_files(group):
        digest.update(f"{file}\0".encode() + hashlib.sha256((ROOT / file).read_bytes()).digest())
    return digest.hexdigest()[:16]
