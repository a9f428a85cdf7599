"""Validate the package repositories."""

from collections.abc import Iterator

from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import Problem


def check_flat_repositories(topology: Topology) -> Iterator[Problem]:
    """Report `components` in a flat repository. A repository is flat if its suite is a path (sources.list(5))."""
    for name, repository in topology.system.repositories.items():
        if repository.is_flat and repository.components:
            message = f'"{repository.suite}" is a directory, which has no components'
            yield Problem(("system", "repositories", name, "components"), message, "remove `components`")


def check_unique_repositories(topology: Topology) -> Iterator[Problem]:
    """Report identical repositories. APT would refuse them, or use the key of one repository for both."""
    seen: dict[tuple[str, str], str] = {}
    for name, repository in topology.system.repositories.items():
        key = repository.uri.rstrip("/"), repository.suite
        if key in seen:
            message = f'it duplicates the repository "{seen[key]}": {repository.uri} {repository.suite}'
            hint = "keep one repository, and list all components and nodes in it"
            yield Problem(("system", "repositories", name), message, hint)
        seen.setdefault(key, name)


RULES = (check_flat_repositories, check_unique_repositories)
