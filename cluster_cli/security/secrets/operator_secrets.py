"""Check secrets that the operator adds by hand, such as passwords of receivers and keys of buckets."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from cluster_cli.render.load import topology_error
from cluster_cli.render.workspace import Workspace
from cluster_cli.security.secrets.keytab import principals
from cluster_cli.topology.model import Topology
from cluster_cli.topology.problems import FieldPath, Problem
from cluster_cli.topology.references import secret_references

if TYPE_CHECKING:  # the module is slow to import, and most topologies name no secret
    from cluster_cli.security.secrets.secret import Secret

HTTP = ("http://", "https://")
ACCESS = ("access_key_id", "secret_access_key")
ACCESS_KEY = re.compile(r"[!$&(-:<-\[\]-_a-~]+")  # characters that need no quotes in a credentials file (INI)


def refuse_missing_secrets(workspace: Workspace) -> None:
    """Raise TopologyError (exit 2) with all missing or invalid secrets. Do nothing if there is no secrets file."""
    path = workspace.paths.secrets
    references = list(secret_references(workspace.topology))
    if not references or not path.exists():
        return
    from cluster_cli.security.secrets.store import (
        Secrets,  # it is slow to import, and most topologies name no secret
    )

    secrets = Secrets.open(path, workspace.topology.name)
    if problems := list(secret_problems(workspace.topology, secrets.entries(), secrets.edit)):
        raise topology_error(workspace.paths.topology, problems)


def secret_problems(topology: Topology, entries: Mapping[str, Secret], edit: str) -> Iterator[Problem]:
    """Yield a problem for each missing or invalid secret that the topology refers to.

    `edit` is the command with which the user edits the secrets. It is shown in the hints.
    """
    for path, name in secret_references(topology):
        value = entries[name].value.strip() if name in entries else None
        if not value:
            what = f"there is no secret {name}" if value is None else f"the secret {name} is empty"
            yield Problem(path, what, f"add it: {edit}, a line `{name}: ...`")
        elif path[-1] == "url_secret" and not value.startswith(HTTP):
            yield Problem(
                path, f"the secret {name} is not a URL", f"{edit}: it must begin with https:// or http://"
            )
        elif path[-1] in ACCESS and not ACCESS_KEY.fullmatch(value):
            what = f"the secret {name} is not an access key: it has a space, a quote, or one of # ; % ` \\"
            yield Problem(path, what, f"{edit}: enter it as the store issued it, on one line")
        elif path[-2:] == ("kerberos", "keytab"):
            yield from keytab_problems(topology, path, value, edit)


def keytab_problems(topology: Topology, path: FieldPath, value: str, edit: str) -> Iterator[Problem]:
    """Yield a problem if the secret of a share is not a keytab with a key of its principal."""
    kerberos = topology.shares[str(path[1])].kerberos
    assert kerberos is not None
    found = principals(value)
    if not found:
        what = f"the secret {kerberos.keytab} is not a keytab file in base64"
        yield Problem(path, what, f"{edit}: enter the whole output of `base64 -w0 FILE`")
    elif kerberos.principal not in found:
        what = f"the keytab {kerberos.keytab} has no key of {kerberos.principal}, only of {', '.join(found)}"
        yield Problem(path, what, f"correct `principal`, or enter the right keytab: {edit}")
