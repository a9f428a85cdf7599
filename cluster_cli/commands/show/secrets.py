"""Format a cluster's secrets as a table or as JSON, without their values."""

from collections.abc import Mapping
from typing import Any

from cluster_cli.commands.show.columns import Columns
from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.security.secrets.declared import declaration_of, needed_secrets
from cluster_cli.security.secrets.rotate import STEP_DESCRIPTIONS
from cluster_cli.security.secrets.secret import Secret, Step
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.topology.model import Topology

SCHEMA_VERSION = 1
UNMANAGED_SECRET = SecretDeclaration(
    "", "not created by cluster", lambda: "", lambda _: (), (), "cluster did not create it"
)


def secrets_document(topology: Topology, secrets: Secrets) -> dict[str, Any]:
    """Return the JSON document for `cluster secrets list`. It includes secrets that `up` has yet to create."""
    entries = secrets.entries()
    names = sorted({*entries, *(declaration.name for declaration in needed_secrets(topology))})
    rows = [secret_row(name, declaration_of(name) or UNMANAGED_SECRET, entries.get(name)) for name in names]
    return {"schema_version": SCHEMA_VERSION, "path": str(secrets.path), "secrets": rows}


def secret_row(name: str, declaration: SecretDeclaration, secret: Secret | None) -> dict[str, Any]:
    """Return a secret's entry in the JSON document, without the secret's value."""
    return {
        "name": name,
        "what": declaration.purpose,
        "there": secret is not None,
        "made": (secret.made if secret else "") or None,
        "number": secret.number if secret else None,
        "stages": list(declaration.stages),
        "rotates": not declaration.why_not_rotatable,
        "rotation": secret.step if secret else None,
    }


def secrets_table(document: Mapping[str, Any]) -> Columns:
    """Return the document as a table."""
    rows = [("secret", "created", "purpose")]
    for row in document["secrets"]:
        created = (row["made"] or "unknown") if row["there"] else "not yet"
        note = rotation_note(row)
        rows.append((row["name"], created[:10], row["what"] + (f" ({note})" if note else "")))
    return Columns(rows)


def rotation_note(row: Mapping[str, Any]) -> str:
    """Return a note if a rotation is in progress or if the secret cannot be rotated. Otherwise, return ""."""
    step: Step | None = row["rotation"]
    return (
        f"rotation in progress: {STEP_DESCRIPTIONS[step]}"
        if step
        else ""
        if row["rotates"]
        else "cannot be rotated"
    )
