"""Validate receivers of notifications, for each service that sends some."""

from collections.abc import Iterator, Mapping
from typing import Protocol, get_args

from cluster_cli.topology.model import Topology
from cluster_cli.topology.monitoring import Email, Receiver, Severity
from cluster_cli.topology.problems import FieldPath, Problem

KINDS = ("webhook", "email", "slack", "config")


class Notifying(Protocol):
    """A section of the topology with the field `receivers`."""

    @property
    def receivers(self) -> Mapping[str, Receiver]: ...

    @property
    def model_fields_set(self) -> set[str]: ...


def receiver_problems(topology: Topology, path: FieldPath, section: Notifying) -> Iterator[Problem]:
    """Report the problems of the field `receivers` in the section at `path`. Only a lab may omit the field."""
    if "receivers" not in section.model_fields_set and not topology.traits.disposable:
        hint = "add `receivers` with a webhook, a mailbox or a channel, or write `receivers: none`"
        yield Problem(path, "nobody would be notified of an alert", hint)
    received = [severity for receiver in section.receivers.values() for severity in receiver.severities]
    for severity in get_args(Severity) if received else ():
        if severity not in received:
            message = f"no receiver gets {severity} alerts"
            yield Problem((*path, "receivers"), message, f"add `{severity}` to a receiver's `severities`")
    for name, receiver in section.receivers.items():
        yield from destination_problems((*path, "receivers", name), receiver)


def destination_problems(path: FieldPath, receiver: Receiver) -> Iterator[Problem]:
    """Report a receiver without exactly one kind of destination, or with an invalid one."""
    kinds = [f"`{kind}`" for kind in KINDS if getattr(receiver, kind)]
    if len(kinds) != 1:
        message = f"has {' and '.join(kinds)}" if kinds else "has no destination"
        yield Problem(path, message, "set one of `webhook`, `email`, `slack` and `config`")
    if (hook := receiver.webhook) and (hook.url is None) == (hook.url_secret is None):
        message = "has two URLs" if hook.url else "has no URL"
        yield Problem((*path, "webhook"), message, "set either `url` or `url_secret`")
    if receiver.email:
        yield from email_problems((*path, "email"), receiver.email)


def email_problems(path: FieldPath, email: Email) -> Iterator[Problem]:
    """Report incomplete credentials, and a password that would be sent without TLS."""
    if (email.user is None) != (email.password is None):
        missing = "user" if email.password else "password"
        yield Problem(path, f"has no {missing}", f"add `{missing}`, or omit both")
    elif email.password and not email.tls:
        yield Problem((*path, "tls"), "the password would be sent in plain text", "remove `tls: false`")
