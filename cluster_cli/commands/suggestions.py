"""Add `-C CLUSTER` to hints that suggest a command.

The code that raises an error cannot add the option itself, because it rarely knows which path the user gave.
"""

import re
import shlex

from cluster_cli.commands.verbs import VERBS

COMMAND_PATTERN = re.compile(rf"\bcluster ({'|'.join(VERBS)})\b")

WORD_PATTERN = re.compile(r"'[^']*'|[^\s`;,]+")


def add_cluster_option(hint: str, cluster: str) -> str:
    """Return the hint. If its commands would act on the wrong cluster, append a reminder to add `-C CLUSTER`.

    Args:
        cluster: The cluster's path as the user gave it; empty for the default cluster.
    """
    commands = {match[1] for match in COMMAND_PATTERN.finditer(hint)} - {"init"}
    if not cluster or not commands or names_cluster(hint, cluster):
        return hint
    return f"{hint} (add -C {shlex.quote(cluster)})"


def names_cluster(hint: str, cluster: str) -> bool:
    """Return whether a hint already contains the cluster's path."""
    from cluster_cli.commands.options import is_same_cluster

    return any(is_same_cluster(word.strip("'"), cluster) for word in WORD_PATTERN.findall(hint))
