"""Look up the declarations of secrets by name. Services declare the secrets that they need."""

import re
from dataclasses import replace
from functools import partial

from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.security.secrets.runner_secrets import RUNNER_SECRETS
from cluster_cli.security.secrets.secret import Secret
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology

# A declared name can contain these placeholders. Each maps to a regular expression that matches its values.
PLACEHOLDER_PATTERNS = {
    "<node>": "[a-z0-9.-]+",
    "<database>": "[a-z0-9-]+",
    "<cache>": "[a-z0-9-]+",
    "<service>": "[a-z0-9-]+",
    "<application>": "[a-z0-9-]+",
    "<key>": "[a-z0-9_]+",
    "<account>": "[A-Za-z0-9_.-]+",
}
DECLARATIONS: tuple[SecretDeclaration, ...] = (
    *(secret for service in SERVICES for secret in service.secrets),
    *RUNNER_SECRETS,
)
DECLARATIONS_BY_NAME = {secret.name: secret for secret in DECLARATIONS}


def declaration_of(name: str) -> SecretDeclaration | None:
    """Return a secret's declaration, or None if no service declares it."""
    if name in DECLARATIONS_BY_NAME:
        return DECLARATIONS_BY_NAME[name]
    for declaration in DECLARATIONS:
        if match := re.fullmatch(name_pattern(declaration.name), name):
            fill = partial(fill_placeholders, values=match.groupdict())
            return replace(
                declaration, name=name, purpose=fill(declaration.purpose), partner=fill(declaration.partner)
            )
    return None


def name_pattern(name: str) -> str:
    """Return the regular expression for a declared name, which may contain placeholders such as <node>."""
    expression = re.escape(name)
    for placeholder, value_pattern in PLACEHOLDER_PATTERNS.items():
        expression = expression.replace(re.escape(placeholder), f"(?P{placeholder}{value_pattern})")
    return expression


def fill_placeholders(text: str, values: dict[str, str]) -> str:
    """Return a text with placeholders such as <node> replaced."""
    for placeholder, value in values.items():
        text = text.replace(f"<{placeholder}>", value)
    return text


def needed_secrets(topology: Topology) -> tuple[SecretDeclaration, ...]:
    """Return the secrets that a topology needs."""
    names = dict.fromkeys(name for declaration in DECLARATIONS for name in declaration.needed_names(topology))
    return tuple(filter(None, map(declaration_of, names)))


def get_or_create_secret(secrets: Secrets, name: str, *, dry: bool = False) -> Secret:
    """Return a secret. If it is missing and a service declares it, create it.

    With `dry`, a new value is not stored. Raises ClusterError if the secret does not exist and no service declares
    it.
    """
    declaration = declaration_of(name)
    if declaration is None:
        return secrets.entry(name)
    if dry:
        return secrets.entries().get(name) or Secret(value=declaration.generate())
    return secrets.ensure_all({name: declaration.generate})[name]
