"""The mail of jobs reaches a mail server, also if that is away at first."""

import json
import socket
import socketserver
import threading
from collections.abc import Iterator
from email import message_from_bytes, policy
from pathlib import Path

import pytest

from cluster_node.base.errors import RefusedError
from cluster_node.slurm import mail


class Session(socketserver.StreamRequestHandler):
    """The server's side of SMTP. It answers a recipient with the code in `server.codes`."""

    def handle(self) -> None:
        recipients = []
        self.wfile.write(b"220 ready\r\n")
        for line in self.rfile:
            verb, code = line[:4].lower(), 250
            if verb == b"rcpt":
                address = line.decode().partition("<")[2].partition(">")[0]
                code = self.server.codes.get(address, 250)
                recipients += [address] if code == 250 else []
            elif verb == b"data":
                self.wfile.write(b"354 go on\r\n")
                text = b"".join(iter(self.rfile.readline, b".\r\n"))
                self.server.received.append((recipients, message_from_bytes(text, policy=policy.default)))
                recipients = []
            self.wfile.write(b"%d done\r\n" % (221 if verb == b"quit" else code))


def configure(port: int, tls: bool = False) -> None:
    settings = {"server": "127.0.0.1", "port": port, "sender": "slurm@example.com", "user": None, "tls": tls}
    mail.MAIL_SETTINGS.write_text(json.dumps(settings))


@pytest.fixture
def server(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[socketserver.TCPServer]:
    monkeypatch.setattr(mail, "MAIL_QUEUE", tmp_path)
    monkeypatch.setattr(mail, "MAIL_SETTINGS", tmp_path / "settings")
    monkeypatch.setenv("SLURM_JOB_ID", "17")
    with socketserver.TCPServer(("127.0.0.1", 0), Session) as running:
        running.codes, running.received = {}, []
        threading.Thread(target=running.serve_forever, args=(0.01,)).start()
        configure(running.server_address[1])
        yield running
        running.shutdown()


def test_mail_waits_for_a_server_that_is_away(server) -> None:
    mail.queue("-s", "Slurm Job_id=17 Name=größe\nBcc: x Ended", "researcher,other@example.org")
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        configure(unused.getsockname()[1])
        with pytest.raises(RefusedError, match="the mail of jobs waits"):
            mail.send()
    configure(server.server_address[1])
    mail.send()
    mail.send()
    [(recipients, message)] = server.received
    assert recipients == ["researcher@example.com", "other@example.org"]
    assert message["Subject"] == "Slurm Job_id=17 Name=größe Bcc: x Ended"
    assert "SLURM_JOB_ID=17" in message.get_content()


def test_only_a_recipient_that_was_put_off_is_tried_again(server, capsys: pytest.CaptureFixture[str]) -> None:
    server.codes = {"busy@example.com": 451, "unknown@example.com": 550}
    mail.queue("-s", "Ended", "busy,unknown,well")
    with pytest.raises(RefusedError, match=r"has put off busy@example\.com"):
        mail.send()
    assert "to unknown@example.com: 550" in capsys.readouterr().err
    server.codes = {}
    mail.send()
    assert [recipients for recipients, _ in server.received] == [["well@example.com"], ["busy@example.com"]]


def test_nothing_is_sent_in_the_clear_if_tls_is_required(server) -> None:
    configure(server.server_address[1], tls=True)
    mail.queue("-s", "Ended", "researcher")
    with pytest.raises(RefusedError, match="STARTTLS"):
        mail.send()
    assert server.received == []
