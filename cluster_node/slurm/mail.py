"""Send the mail of jobs. slurmctld only queues a message, so that none is lost while the mail server is away."""

import json
import os
import smtplib
import ssl
import sys
import time
from email.message import EmailMessage
from email.utils import formatdate, make_msgid
from pathlib import Path

from cluster_node.base.errors import RefusedError
from cluster_node.base.files import read_json, write_atomically
from cluster_node.slurm.tools import MAIL_QUEUE, MAIL_SETTINGS, Row

SECONDS = 60
PERMANENT = 500  # the lowest code of a reply after which a client must not try again (RFC 5321, 4.2.1)


def queue(_option: str, subject: str, recipients: str) -> None:
    """Queue a message. Slurm gives the arguments of mail(1), and describes the job in the environment."""
    facts = sorted((name, text) for name, text in os.environ.items() if name.startswith("SLURM_") and text)
    row = {
        "to": recipients.replace(",", " ").split(),
        "subject": " ".join(os.fsencode(subject).decode(errors="replace").split()),
        "text": os.fsencode("".join(f"{name}={text}\n" for name, text in facts)).decode(errors="replace"),
        "date": formatdate(),
    }
    write_atomically(MAIL_QUEUE / f"{time.time_ns()}-{os.getpid()}.json", json.dumps(row), 0o600)


def deliver(server: smtplib.SMTP, sender: str, path: Path) -> list[str]:
    """Send a queued message. Return the recipients that the server has put off; they stay in the queue."""
    row, message, domain = read_json(path), EmailMessage(), sender.partition("@")[2]
    addresses = [name if "@" in name else f"{name}@{domain}" for name in row["to"] if name.isascii()]
    headers = {"From": sender, "Subject": row["subject"], "Date": row["date"], "Auto-Submitted": "auto-generated"}
    for name, text in {**headers, "Message-ID": make_msgid(domain=domain)}.items():
        message[name] = text
    message.set_content(row["text"], cte="quoted-printable")
    try:
        refused = server.sendmail(
            sender, addresses, f"To: {', '.join(addresses)}\n{message.as_string(maxheaderlen=900)}"
        )
    except smtplib.SMTPRecipientsRefused as error:
        refused = error.recipients
    except smtplib.SMTPDataError as error:
        refused = dict.fromkeys(addresses, (error.smtp_code, os.fsencode(error.smtp_error)))
    for address, (code, reason) in refused.items():
        print(f"`{row['subject']}` to {address}: {code} {reason.decode(errors='replace')}", file=sys.stderr)
    if later := [address for address, (code, _) in refused.items() if code < PERMANENT]:
        write_atomically(path, json.dumps({**row, "to": later}), 0o600)
    else:
        path.unlink()
    return later


def connect(settings: Row) -> smtplib.SMTP:
    """Return a connection to the mail server, after the login."""
    server = smtplib.SMTP(settings["server"], settings["port"], timeout=SECONDS)
    if settings["tls"]:
        server.starttls(context=ssl.create_default_context())
    if settings["user"]:
        server.login(settings["user"], settings["password"])
    return server


def send() -> None:
    """Send the queued messages. Raises RefusedError if some stay in the queue."""
    if not (paths := sorted(MAIL_QUEUE.glob("*.json"))):
        return
    settings = read_json(MAIL_SETTINGS)
    try:
        with connect(settings) as server:
            later = [address for path in paths for address in deliver(server, settings["sender"], path)]
    except OSError as error:
        raise RefusedError(f"the mail of jobs waits in {MAIL_QUEUE}: {settings['server']}: {error}") from None
    if later:
        raise RefusedError(f"the mail of jobs waits in {MAIL_QUEUE}: {settings['server']} has put off {later[0]}")
