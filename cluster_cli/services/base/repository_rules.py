"""Rules on package repositories."""

from collections.abc import Iterator

from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem


def folders_have_no_components(topology: Topology) -> Iterator[Problem]:
    """Report `components` in a flat repository, whose suite is a directory (sources.list(5))."""
    for name, repository in topology.system.repositories.items():
        if repository.is_flat and repository.components:
            what = f'"{repository.suite}" is a directory, which has no components'
            yield Problem(("system", "repositories", name, "components"), what, "remove them")


def repositories_differ(topology: Topology) -> Iterator[Problem]:
    """Report identical repositories. APT would refuse them, or use the key of one repository for both."""
    seen: dict[tuple[str, str], str] = {}
    for name, repository in topology.system.repositories.items():
        key = repository.uri.rstrip("/"), repository.suite
        if key in seen:
            what = f"it is the same as {seen[key]}: {repository.uri} {repository.suite}"
            hint = "remove one of them; components and nodes can be listed in the other"
            yield Problem(("system", "repositories", name), what, hint)
        seen.setdefault(key, name)


RULES = (folders_have_no_components, repositories_differ)
