"""Check secrets that the operator adds by hand, such as alert receivers' passwords and S3 access keys."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from cluster_cli.render.load import topology_error
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.keytab import principals
from cluster_cli.topology.kerberos import needed_principals
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.references import secret_references

if TYPE_CHECKING:  # the module is slow to import, and most topologies refer to no secret
    from cluster_cli.security.secrets.secret import Secret

URL_PREFIXES = ("http://", "https://")
ACCESS_KEY_FIELDS = ("access_key_id", "secret_access_key")
ACCESS_KEY = re.compile(r"[!$&(-:<-\[\]-_a-~]+")  # characters that need no quotes in a credentials file (INI)


def refuse_missing_secrets(workspace: Workspace) -> None:
    """Raise TopologyError (exit 2) if secrets are missing or invalid. Do nothing if there is no secrets file."""
    path = workspace.paths.secrets
    references = list(secret_references(workspace.topology))
    if not references or not path.exists():
        return
    from cluster_cli.security.secrets.store import (
        Secrets,  # imported here because it is slow to import, and most topologies refer to no secret
    )

    secrets = Secrets.open(path, workspace.topology.name)
    if problems := list(secret_problems(workspace.topology, secrets.entries())):
        raise topology_error(workspace.paths.topology, problems)


def secret_problems(topology: Topology, entries: Mapping[str, Secret]) -> Iterator[Problem]:
    """Yield a problem for each missing or invalid secret that the topology refers to."""
    for path, name in secret_references(topology):
        value = entries[name].value.strip() if name in entries else None
        command = f"cluster secrets set {name}"
        if not value:
            message = f"there is no secret {name}" if value is None else f"the secret {name} is empty"
            yield Problem(path, message, f"run `{command}`")
        elif path[-1] == "url_secret" and not value.startswith(URL_PREFIXES):
            yield Problem(
                path,
                f"the secret {name} is not a URL",
                f"run `{command}`, and enter a URL that begins with https:// or http://",
            )
        elif path[-1] in ACCESS_KEY_FIELDS and not ACCESS_KEY.fullmatch(value):
            message = f"the secret {name} is not an access key: it has a space, a quote, or one of # ; % ` \\"
            yield Problem(path, message, f"run `{command}`, and enter the key as issued, on one line")
        elif path[-2:] == ("kerberos", "keytab"):
            yield from keytab_problems(topology, path, value, command)


def keytab_problems(topology: Topology, path: FieldPath, value: str, command: str) -> Iterator[Problem]:
    """Yield a problem if a keytab secret is invalid, or lacks a principal that a share or Hadoop needs."""
    share = topology.shares[str(path[1])].kerberos if path[0] == "shares" else None
    name, needed = command.rpartition(" ")[2], [share.principal] if share else needed_principals(topology)
    if not (present := principals(value)):
        message = f"the secret {name} is not a base64-encoded keytab file"
        yield Problem(path, message, f"run `base64 -w0 FILE | {command}`")
    elif missing := [principal for principal in needed if principal not in present]:
        message = f"the keytab {name} has no key for {', '.join(missing)}, only for {', '.join(present)}"
        yield Problem(
            path, message, f"{'correct `principal`, or ' if share else ''}enter the right keytab with `{command}`"
        )
