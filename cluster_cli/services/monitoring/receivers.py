"""Describe the receivers of alerts for the role `alertmanager`, with the names of secrets but not their values."""

from typing import Any

from cluster_cli.topology.fields import SECOND
from cluster_cli.topology.monitoring import Email, Receiver, Slack

Vars = dict[str, Any]


def receiver_for_role(name: str, receiver: Receiver) -> Vars:
    """Return a receiver in the form that the role expects."""
    row: Vars = {
        "name": name,
        "severities": list(receiver.severities),
        "repeat_seconds": receiver.repeat // SECOND,
    }
    if hook := receiver.webhook:
        urls = {"url": hook.url or "", "url_secret": hook.url_secret or ""}
        return row | {"webhook": {**urls, "token": hook.token or ""}}
    if receiver.email:
        return row | {"email": email_vars(receiver.email)}
    if receiver.slack:
        return row | {"slack": slack_vars(receiver.slack)}
    config = (receiver.config or {}).items()
    return row | {"config": {kind: [{"send_resolved": True, **entry} for entry in rows] for kind, rows in config}}


def email_vars(email: Email) -> Vars:
    """Return the settings for notifications by email."""
    return {
        "to": ", ".join(email.to),
        "sender": email.sender,
        "server": f"{email.server}:{email.port}",
        "user": email.user or "",
        "password": email.password or "",
        "tls": email.tls,
    }


def slack_vars(slack: Slack) -> Vars:
    """Return the settings for notifications in Slack."""
    return {"url_secret": slack.url_secret, "channel": slack.channel or ""}
