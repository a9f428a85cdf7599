"""Describe a cluster's secrets in a record for its nodes, and compare a secrets file with such a record.

A record identifies each value by a mark: its HMAC (RFC 2104) under the recovery key. No node has that key, so even
a weak password cannot be guessed from the record.
"""

import hmac
from collections.abc import Iterable, Iterator, Mapping
from typing import NotRequired, TypedDict

from cluster_cli.contract.secret_names import RECOVERY_KEY, SSH_AUTHORITIES, TLS_ISSUING, TLS_ROOT
from cluster_cli.security.secrets.declared import declaration_of
from cluster_cli.security.secrets.runner_secrets import RUNNER_SECRETS
from cluster_cli.security.secrets.secret import Secret

# The root key may be offline, and the issuing CA stands for it. Runners check their own keys.
NOT_RECORDED = {TLS_ROOT, *(secret.name for secret in RUNNER_SECRETS)}
# The number of a value changes at the step "use". For the nodes, the step "drop" is the same as the end.
STEP_ORDER = {"use": 0, "drop": 2, None: 2, "accept": 3}
FOREIGN = "the nodes were set up with other secrets"


class Version(TypedDict):
    """The record of one secret.

    Attributes:
        mark: The mark of its value.
        made: When `cluster` generated the value, or "" if the user entered it.
        position: The number of the value and the order of the rotation's step. It never decreases.
        former: The marks of values that the nodes had before.
    """

    mark: str
    made: str
    position: list[int]
    former: NotRequired[list[str]]


Record = dict[str, Version]
Entries = Mapping[str, Secret]


class NodeIdentity(TypedDict):
    """What a node reports: its record, if it has one, and the public keys of the SSH user CA that it trusts."""

    record: Record | None
    authorities: list[str]


def is_set_up(node: NodeIdentity) -> bool:
    """Return whether `cluster` has set a node up, or has begun to."""
    return node["record"] is not None or bool(node["authorities"])


def describe(entries: Entries, earlier: Iterable[Record] = ()) -> Record:
    """Return the record of these secrets. It remembers the values that the `earlier` records had."""
    if RECOVERY_KEY not in entries:
        return {}
    key = entries[RECOVERY_KEY].value
    record = {name: version_of(name, secret, key) for name, secret in entries.items() if is_recorded(name, secret)}
    for name, old in (item for other in earlier for item in other.items() if item[0] in record):
        version = record[name]
        if former := {old["mark"], *old.get("former", ()), *version.get("former", ())} - {version["mark"]}:
            version["former"] = sorted(former)
    return record


def is_recorded(name: str, secret: Secret) -> bool:
    """Return whether nodes record a secret. They do not record what can be ordered again, such as from ACME."""
    return name not in NOT_RECORDED and (not secret.made or declaration_of(name) is not None)


def version_of(name: str, secret: Secret, key: str) -> Version:
    """Return the record of one secret. The issuing CA may be renewed anywhere, so only its root counts."""
    value = secret.value.rpartition("-----BEGIN CERTIFICATE-----")[2] if name == TLS_ISSUING else secret.value
    mark = hmac.new(key.encode(), f"{name}\0{value.strip()}".encode(), "sha256").hexdigest()[:16]
    made = mark if name == TLS_ISSUING else secret.made
    return {"mark": mark, "made": made, "position": [secret.number, STEP_ORDER[secret.step]]}


def conflicts(entries: Entries, current: Record, node: NodeIdentity) -> list[str]:
    """Return why a node does not belong to these secrets, whose record is `current`. Return [] if it does."""
    record = node["record"]
    if record is None:
        return [FOREIGN] if node["authorities"] and not trusts_user_authority(entries, node["authorities"]) else []
    if record and current.get(RECOVERY_KEY, {"mark": ""})["mark"] != record[RECOVERY_KEY]["mark"]:
        return [FOREIGN]
    return list(differences(current, record))


def trusts_user_authority(entries: Entries, public_keys: Iterable[str]) -> bool:
    """Return whether one of the public keys belongs to the SSH user CA in these secrets."""
    from cluster_cli.security.access.ssh_authority import public_key_line  # slow to import

    secret = entries.get(SSH_AUTHORITIES["user"])
    return secret is not None and any(public_key_line(key, "") in public_keys for key in secret.all_values)


def differences(current: Record, recorded: Record) -> Iterator[str]:
    """Yield a sentence for each secret that is missing, or that is not the recorded one or its successor."""
    for name, old in sorted(recorded.items()):
        if name not in current:
            if declaration_of(name):  # a secret that the user added may also be removed by the user
                yield f"{name} is missing"
        elif problem := difference(current[name], old):
            yield f"{name} {problem}"


def difference(new: Version, old: Version) -> str:
    """Return why `new` cannot follow `old`. Return "" if it is the same, further rotated, or edited by hand."""
    is_behind = new["position"] < old["position"]
    if new["mark"] == old["mark"]:
        return "is from before a step of its rotation" if is_behind and new["made"] else ""
    if new["mark"] in old.get("former", ()) or (is_behind and new["made"]):
        return "has an earlier value"
    is_successor = new["position"][0] > old["position"][0] or new["made"] in ("", old["made"])
    return "" if is_successor else "was generated separately, and has another value"
