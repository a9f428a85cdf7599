"""Send a notification of Zabbix to a webhook, to Slack, or by mail. Zabbix repeats an attempt that fails."""

import json
import smtplib
import ssl
import urllib.request
from dataclasses import dataclass
from email.message import EmailMessage
from email.utils import formatdate, make_msgid
from http.client import HTTPException

from cluster_node.base.errors import RefusedError
from cluster_node.zabbix.actions import SEVERITIES
from cluster_node.zabbix.api import Row

SECONDS = 15


@dataclass(frozen=True)
class Event:
    """A problem or its end. The fields after `cluster` are the values of `actions.MACROS`."""

    cluster: str
    value: str
    level: str
    id: str
    host: str
    name: str

    @property
    def status(self) -> str:
        """The state of the problem, in Alertmanager's words."""
        return "resolved" if self.value == "0" else "firing"

    @property
    def severity(self) -> str:
        """The severity, in the topology's words."""
        return "critical" if self.level in SEVERITIES["critical"] else "warning"

    def __str__(self) -> str:
        return " ".join(f"[{self.cluster}] {self.status}, {self.severity}: {self.host}: {self.name}".split())


def webhook_body(event: Event) -> Row:
    """Return an event with the main fields of Alertmanager's webhook, so that one URL can serve both."""
    labels = {"alertname": "Zabbix", "cluster": event.cluster, "instance": event.host, "severity": event.severity}
    annotations = {"summary": f"{event.host}: {event.name}"}
    return {
        "version": "4",
        "status": event.status,
        "groupKey": f"zabbix/{event.cluster}/{event.id}",
        "commonLabels": labels,
        "commonAnnotations": annotations,
        "alerts": [
            {"status": event.status, "labels": labels, "annotations": annotations, "fingerprint": event.id}
        ],
    }


def slack_body(event: Event, channel: str) -> Row:
    """Return a message for Slack, which reads three characters as markup."""
    text = str(event).replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;")
    return {"text": text, **({"channel": channel} if channel else {})}


def post(url: str, body: Row, token: str | None = None) -> None:
    """Send a JSON document. A redirect is an error, because the document would not follow it."""
    headers = {"Content-Type": "application/json", **({"Authorization": f"Bearer {token}"} if token else {})}
    opener = urllib.request.OpenerDirector()
    for name in ("Proxy", "Unknown", "HTTP", "HTTPS"):
        opener.add_handler(getattr(urllib.request, f"{name}Handler")())
    with opener.open(urllib.request.Request(url, json.dumps(body).encode(), headers), timeout=SECONDS) as reply:  # noqa: S310
        if reply.status // 100 != 2:
            raise RefusedError(f"the receiver answered with status {reply.status}")


def mail(settings: Row, event: Event) -> None:
    """Send a mail. Port 465 has TLS from the start, and others get it by STARTTLS (RFC 8314)."""
    message, context = EmailMessage(), ssl.create_default_context()
    message["Subject"], message["From"], message["To"] = str(event), settings["sender"], ", ".join(settings["to"])
    message["Date"], message["Message-ID"] = formatdate(), make_msgid(domain=settings["sender"].partition("@")[2])
    message.set_content(f"{event}\n\nThis is the event {event.id} of Zabbix.\n")
    address, is_implicit = (settings["server"], settings["port"]), settings["port"] == smtplib.SMTP_SSL_PORT
    with (
        smtplib.SMTP_SSL(*address, timeout=SECONDS, context=context)
        if is_implicit
        else smtplib.SMTP(*address, timeout=SECONDS)
    ) as server:
        if settings["tls"] and not is_implicit:
            server.starttls(context=context)
        if settings["user"]:
            server.login(settings["user"], settings["password"])
        server.send_message(message)


def send(receiver: Row, event: Event) -> None:
    """Notify a receiver. Raises RefusedError, without the URL, which can be a secret."""
    try:
        if hook := receiver.get("webhook"):
            post(hook["url"], webhook_body(event), hook["token"])
        elif slack := receiver.get("slack"):
            post(slack["url"], slack_body(event, slack["channel"]))
        else:
            mail(receiver["email"], event)
    except OSError as error:
        raise RefusedError(f"the receiver was not notified: {error}") from None
    except (HTTPException, ValueError) as error:
        raise RefusedError(f"the receiver was not notified: {type(error).__name__}") from None
