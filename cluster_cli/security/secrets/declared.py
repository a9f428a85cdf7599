"""Look up the declarations of secrets by name. Services declare the secrets that they need."""

import re
from dataclasses import replace

from cluster_cli.contract.declarations import SecretDeclaration
from cluster_cli.security.secrets.secret import Secret
from cluster_cli.security.secrets.store import Secrets
from cluster_cli.services import SERVICES
from cluster_cli.topology.model import Topology

# A declared name can contain these placeholders. Each has the regular expression for its values.
FORMS = {
    "<node>": "[a-z0-9.-]+",
    "<database>": "[a-z0-9-]+",
    "<cache>": "[a-z0-9-]+",
    "<service>": "[a-z0-9-]+",
    "<account>": "[A-Za-z0-9_.-]+",
}
DECLARED: tuple[SecretDeclaration, ...] = tuple(secret for service in SERVICES for secret in service.secrets)
BY_NAME = {secret.name: secret for secret in DECLARED}


def declaration_of(name: str) -> SecretDeclaration | None:
    """Return the declaration of a secret; None if no service declares it."""
    if name in BY_NAME:
        return BY_NAME[name]
    for declared in DECLARED:
        if match := re.fullmatch(pattern(declared.name), name):
            return replace(declared, name=name, what=fill(declared.what, match.groupdict()))
    return None


def pattern(name: str) -> str:
    """Return the regular expression for a declared name, which may contain placeholders such as <node>."""
    expression = re.escape(name)
    for word, form in FORMS.items():
        expression = expression.replace(re.escape(word), f"(?P{word}{form})")
    return expression


def fill(text: str, words: dict[str, str]) -> str:
    """Return a text with placeholders such as <node> replaced."""
    for word, value in words.items():
        text = text.replace(f"<{word}>", value)
    return text


def needed_secrets(topology: Topology) -> tuple[SecretDeclaration, ...]:
    """Return the secrets that a topology needs."""
    names = dict.fromkeys(name for declared in DECLARED for name in declared.needed(topology))
    return tuple(filter(None, map(declaration_of, names)))


def value_of(secrets: Secrets, name: str, *, dry: bool = False) -> Secret:
    """Return a secret. If it is missing and a service declares it, create it.

    With `dry`, a new value is not stored. Raises ClusterError if the secret does not exist and no service declares
    it.
    """
    declared = declaration_of(name)
    if declared is None:
        return secrets.entry(name)
    if dry:
        return secrets.entries().get(name) or Secret(value=declared.make())
    return secrets.ensure_all({name: declared.make})[name]
