"""Add `-C CLUSTER` to hints that suggest a command. The code that raises an error rarely knows CLUSTER."""

import re
import shlex

from cluster_cli.commands.verbs import VERBS

COMMAND = re.compile(rf"\bcluster ({'|'.join(VERBS)})\b")

WORD = re.compile(r"'[^']*'|[^\s`;,]+")


def with_cluster(hint: str, cluster: str) -> str:
    """Return the hint, with `-C CLUSTER` added if its commands would otherwise act on the default cluster.

    Args:
        cluster: The cluster as the user named it; empty if it is the default cluster.
    """
    commands = {match[1] for match in COMMAND.finditer(hint)} - {"init"}
    if not cluster or not commands or names_cluster(hint, cluster):
        return hint
    return f"{hint} (add -C {shlex.quote(cluster)})"


def names_cluster(hint: str, cluster: str) -> bool:
    """Return whether a hint already has the path of the cluster."""
    from cluster_cli.commands.options import same_cluster

    return any(same_cluster(word.strip("'"), cluster) for word in WORD.findall(hint))
