"""Complete an application's settings with its secrets, and format them as JSON or as environment variables."""

import json
import re
from collections.abc import Callable, Iterator, Mapping
from typing import Any

from cluster_cli.base.certificates import to_pem
from cluster_cli.contract.secret_names import TLS_ISSUING
from cluster_cli.security.certificates.authority import Authority
from cluster_cli.security.secrets.store import Secrets

FOLDER = "/etc/cluster/applications"
# The beginning of the names of environment variables, by key of the document.
PREFIXES = {"databases": "database", "caches": "cache", "shares": "share", "secrets": "secret"}
Row = Mapping[str, Any]  # an entry of the role variable `application_settings_list`
Document = dict[str, Any]


def settings_document(row: Row, value_of: Callable[[str], str]) -> Document:
    """Return the settings of an application. `value_of` returns the value of a secret."""
    document: Document = {"schema_version": 1, "application": row["name"]}
    if needs_ca(row):
        document["ca_file"] = f"{FOLDER}/{row['name']}/ca.pem"
    for used in row["connections"]:
        password = {"password": value_of(used["secret"])} if used["secret"] else {}
        document.setdefault(used["section"], {})[used["name"]] = {**used["settings"], **password}
    if row["secrets"]:
        document["secrets"] = {key: value_of(secret) for key, secret in row["secrets"].items()}
    return document


def needs_ca(row: Row) -> bool:
    """Return whether an application connects to a service over TLS."""
    return any(used["settings"].get("tls") for used in row["connections"])


def secrets_of(row: Row) -> set[str]:
    """Return the names of the secrets in an application's settings."""
    return {*(used["secret"] for used in row["connections"] if used["secret"]), *row["secrets"].values()}


def root_certificate(secrets: Secrets) -> str:
    """Return the root certificate as PEM. Raises ClusterError if the cluster has no CA yet."""
    return to_pem([Authority.read(secrets.get(TLS_ISSUING), TLS_ISSUING).root])


def as_json(document: Document) -> str:
    """Return the settings as JSON."""
    return json.dumps(document, indent=1) + "\n"


def as_environment(document: Document) -> str:
    """Return the settings as lines NAME=VALUE, which a shell and systemd's EnvironmentFile= read alike."""
    settings = {PREFIXES.get(key, key): value for key, value in document.items() if key != "schema_version"}
    return "".join(f"{name}={quote(text)}\n" for name, text in flatten(settings))


def flatten(settings: Mapping[str, Any], prefix: str = "") -> Iterator[tuple[str, str]]:
    """Yield the name and the text of each environment variable. The items of a list are joined with commas."""
    for key, value in settings.items():
        name = prefix + key.upper().replace("-", "_")
        if isinstance(value, Mapping):
            yield from flatten(value, f"{name}_")
        elif isinstance(value, bool):
            yield name, json.dumps(value)
        else:
            yield name, ",".join(value) if isinstance(value, list) else str(value)


def quote(text: str) -> str:
    """Return a value in double quotes, unless it has no character with a special meaning."""
    if re.fullmatch(r"[\w.,:/@%+=-]*", text, re.ASCII):
        return text
    return '"' + re.sub(r'(["\\$`])', r"\\\1", text) + '"'
