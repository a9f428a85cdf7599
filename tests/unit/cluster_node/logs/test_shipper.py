"""The log shipper sends each line exactly once, despite rotations, outages and restarts, and reports losses."""

import gzip
import http.client
import json
import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from ipaddress import IPv4Address
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import NameOID

from cluster_node.logs.shipper import elasticsearch, endpoint, loki, record, shipping, streams
from cluster_node.logs.shipper.progress import Progress
from cluster_node.logs.shipper.stored_logs import StoredLogs
from tests import log_endpoints

MAX_BYTES = 2**18
KINDS = {"elasticsearch": elasticsearch, "loki": loki}


def line(number: int, node: str = "web1", second: int | None = None) -> str:
    second = number if second is None else second
    at = f"2026-01-31T12:{second // 60:02}:{second % 60:02}.000001"
    return f"{at}+00:00 {node} nginx info 33 nginx[12]: number {number}\n"


# Reading stored lines.


def test_a_line_is_parsed_to_a_record() -> None:
    parsed = record.parse("logs", line(7).rstrip("\n"))
    assert (parsed.node, parsed.service, parsed.severity, parsed.uid) == ("web1", "nginx", "info", "33")
    assert (parsed.speaker, parsed.pid, parsed.message) == ("nginx", "12", "number 7")
    assert parsed.nanoseconds == 1769860807_000001000
    assert parsed.seconds == 1769860807


@pytest.mark.parametrize("text", ["", "2026-01-31T12:00:00+00:00 web1 ngi", line(1).replace("-01-31", "-02-31")])
def test_invalid_records_are_ignored(text: str) -> None:
    assert record.parse("logs", text.rstrip("\n")) is None


def test_the_id_of_a_record_depends_on_its_content_only() -> None:
    text = line(1).rstrip("\n")
    digest = record.parse("logs", text).digest("shop")
    assert digest == record.parse("logs", text).digest("shop")
    others = {
        record.parse("security", text).digest("shop"),
        record.parse("logs", text).digest("store"),
        record.parse("logs", text + "!").digest("shop"),
    }
    assert len(others) == 3
    assert digest not in others


class Folder:
    """The log directory of a receiver, with one stream (a log file together with its rotated files)."""

    name = "logs/web1/nginx"

    def __init__(self, folder: Path) -> None:
        (folder / "logs/web1").mkdir(parents=True)
        (folder / "security").mkdir()
        self.path = folder / "logs/web1/nginx.log"
        self.stored = StoredLogs(str(folder / "logs"), str(folder / "security"))
        self.stream, self.position = streams.Stream(), streams.Position()

    def write(self, *numbers: int) -> None:
        with self.path.open("a") as file:
            file.writelines(map(line, numbers))

    def rotate(self, name: str) -> Path:
        return self.path.rename(f"{self.path}-{name}")

    def compress(self, path: Path) -> None:
        with gzip.open(f"{path}.gz", "wb") as file:
            file.write(path.read_bytes())
        path.unlink()

    def read(self, max_bytes: int = MAX_BYTES) -> Any:
        part = self.stream.read(self.stored.streams()[self.name], self.position, max_bytes)
        self.position = part.after
        return part

    def numbers(self, max_bytes: int = MAX_BYTES) -> list[int]:
        return [int(text.split()[-1]) for text in self.read(max_bytes).lines]


@pytest.fixture
def folder(tmp_path: Path) -> Folder:
    return Folder(tmp_path)


def test_every_line_is_read_once_despite_rotation_and_compression(folder: Folder) -> None:
    folder.write(1, 2)
    assert folder.numbers() == [1, 2]
    assert folder.numbers() == []
    folder.write(3)
    first = folder.rotate("20260201")
    folder.write(4)
    assert folder.numbers() == [3, 4]
    folder.write(5)
    second = folder.rotate("20260202")
    folder.compress(first)
    folder.write(6)
    folder.compress(second)
    third = folder.rotate("20260203")
    folder.write(7)
    assert folder.numbers() == [5, 6, 7]
    assert third.exists()


def test_an_incomplete_line_is_read_when_it_is_complete(folder: Folder) -> None:
    folder.path.write_text(line(1) + line(2)[:-5])
    assert folder.numbers() == [1]
    with folder.path.open("a") as file:
        file.write(line(2)[-5:])
    assert folder.numbers() == [2]


def test_lines_added_to_a_renamed_file_are_read(folder: Folder) -> None:
    folder.write(1)
    old = folder.rotate("20260201")
    assert folder.numbers() == [1]  # rsyslog has not reopened its file
    with old.open("a") as file:
        file.write(line(2))
    folder.write(3)
    assert folder.numbers() == [2, 3]


@pytest.mark.parametrize("most", [1, 100, 200, 1000])
def test_the_size_of_a_read_is_limited(folder: Folder, most: int) -> None:
    most = max(most, len(line(1)))
    folder.write(*range(1, 8))
    folder.compress(folder.rotate("20260201"))
    folder.write(8, 9)
    numbers: list[int] = []
    while not (part := folder.read(most)).at_end or part.lines:
        assert len(numbers) < 10
        numbers += [int(text.split()[-1]) for text in part.lines]
    assert numbers == list(range(1, 10))


def test_unread_lines_of_a_removed_file_are_counted_as_lost(folder: Folder) -> None:
    folder.write(1)
    folder.read()
    folder.write(2, 3)
    part = folder.stream.read(folder.stored.streams()[folder.name], folder.position, MAX_BYTES)
    folder.position = part.before  # the lines could not be sent
    folder.rotate("20260201").unlink()
    folder.write(4)
    part = folder.read()
    assert part.lost == len(line(2)) + len(line(3))
    assert [text.split()[-1] for text in part.lines] == ["4"]


def test_removing_a_read_file_loses_nothing(folder: Folder) -> None:
    folder.write(1)
    folder.read()
    folder.rotate("20260201").unlink()
    folder.write(2)
    part = folder.read()
    assert (part.lost, len(part.lines)) == (0, 1)


def test_a_stream_can_be_read_from_its_end(folder: Folder) -> None:
    folder.write(1)
    folder.rotate("20260201")
    folder.write(2, 3)
    folder.position = folder.stream.end_position(folder.stored.streams()[folder.name], 100)
    assert folder.numbers() == []
    folder.write(4)
    assert folder.numbers() == [4]


def test_new_logs_are_found_and_other_files_ignored(folder: Folder) -> None:
    folder.write(1)
    assert list(folder.stored.streams()) == ["logs/web1/nginx"]
    (folder.path.parent / "kernel.log").write_text(line(2))
    (folder.path.parent / "kernel.log.swp").write_text("x")
    (folder.path.parents[2] / "security/web1.log").write_text(line(3))
    assert sorted(folder.stored.streams()) == ["logs/web1/kernel", "logs/web1/nginx", "security/web1"]


# Connections to endpoints.


@pytest.fixture
def pair(tmp_path: Path) -> Path:
    """Return a file with a self-signed certificate for 127.0.0.1 and the certificate's key."""
    key, now = ec.generate_private_key(ec.SECP256R1()), datetime.now(UTC)
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "here")])
    names = x509.SubjectAlternativeName([x509.IPAddress(IPv4Address("127.0.0.1"))])
    builder = x509.CertificateBuilder(name, name, key.public_key(), 1, now - timedelta(1), now + timedelta(1))
    signed = builder.add_extension(names, critical=False).sign(key, hashes.SHA256())
    private = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    (tmp_path / "pair.pem").write_bytes(signed.public_bytes(Encoding.PEM) + private)
    return tmp_path / "pair.pem"


def test_a_certificate_is_checked(folder: Folder, tmp_path: Path, pair: Path) -> None:
    with run_endpoint("loki", tmp_path, "", str(pair), str(pair)) as port:
        address = {"url": f"https://127.0.0.1:{port}"}
        without_ca = Shipper("loki", folder, tmp_path / "state.json", **address)
        folder.write(1)
        without_ca.shipping.send_batch()
        assert without_ca.progress.error == "its certificate is not trusted: self-signed certificate"
        without_ca.progress.save(force=True)
        wrong_host = Shipper(
            "loki", folder, tmp_path / "state.json", url=f"https://localhost:{port}", ca=str(pair)
        )
        wrong_host.shipping.send_batch()
        assert "Hostname mismatch" in wrong_host.progress.error
        Shipper("loki", folder, tmp_path / "state.json", **address, ca=str(pair)).send_batches()
    assert received_numbers(tmp_path, "loki") == [1]


def test_a_closed_connection_is_opened_again(folder: Folder, tmp_path: Path) -> None:
    with run_endpoint("loki", tmp_path) as port:
        shipper = Shipper("loki", folder, tmp_path / "state.json", port)
        folder.write(1)
        shipper.send_batches()
    with run_endpoint("loki", tmp_path, port=port):
        shipper.shipping.endpoint.connection.sock.shutdown(socket.SHUT_RDWR)
        folder.write(2)
        shipper.send_batches(1)
    assert received_numbers(tmp_path, "loki") == [1, 2]
    assert shipper.messages == []


@pytest.mark.parametrize(
    ("error", "words"),
    [
        (TimeoutError(), "it does not answer within 30 s"),
        (socket.gaierror(-2, "x"), "its name cannot be resolved"),
        (OSError(113, "No route to host"), "No route to host"),
        (http.client.BadStatusLine("nonsense"), "nonsense"),
    ],
)
def test_connection_errors_have_a_description(error: Exception, words: str) -> None:
    assert endpoint.explain_exception(error) == words


@pytest.mark.parametrize(
    ("kind", "header"),
    [
        ("", {}),
        ("basic", {"Authorization": "Basic Y2x1c3RlcjpzZWNyZXQ="}),
        ("ApiKey", {"Authorization": "ApiKey secret"}),
        ("Bearer", {"Authorization": "Bearer secret"}),
    ],
)
def test_credentials_are_sent_in_a_header(kind: str, header: dict[str, str]) -> None:
    assert endpoint.authorization(kind, "cluster", "secret") == header


# Content of requests.


@contextmanager
def run_endpoint(kind: str, folder: Path, authorization: str = "", *tls: str, port: int = 0) -> Iterator[int]:
    """Run a local endpoint that validates each request, and yield its port."""
    (folder / "authorization").write_text(authorization)
    server = log_endpoints.create_server(kind, "127.0.0.1", port, folder, folder / "authorization", *tls)
    threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
    try:
        yield server.server_port
    finally:
        server.shutdown()
        server.server_close()


class Shipper:
    """A shipper for a directory. The test triggers each batch itself."""

    def __init__(self, kind: str, folder: Folder, state: Path, port: int = 1, **overrides: str) -> None:
        settings = {
            "name": "there",
            "url": f"http://127.0.0.1:{port}",
            "cluster": "shop",
            "alone": False,
            "index": "cluster-%Y.%m.%d",
            "tenant": "ops",
            "ca": "",
            "user": "",
            "authorization": "",
        }
        settings |= overrides
        self.messages: list[str] = []
        protocol = KINDS[kind]
        target = endpoint.Endpoint(settings, "secret", protocol.headers(settings))
        self.progress = Progress(str(state))
        self.shipping = shipping.Shipper(
            settings, target, protocol, folder.stored, self.progress, self.messages.append
        )
        self.shipping.skip_existing_logs()

    def send_batches(self, max_batches: int = 20) -> None:
        """Send batches until the shipper would pause."""
        assert any(self.shipping.send_batch() for _ in range(max_batches))


def received_numbers(folder: Path, kind: str, suffix: str = "json") -> list[int]:
    path = folder / f"{kind}.{suffix}"
    rows = path.read_text().splitlines() if path.exists() else []
    return [int(json.loads(row)["message"].split()[-1]) for row in rows]


@pytest.fixture(params=KINDS)
def kind(request: pytest.FixtureRequest) -> str:
    return str(request.param)


def test_every_line_arrives_once_from_two_receivers(kind: str, tmp_path: Path) -> None:
    folders = [Folder(tmp_path / name) for name in ("a", "b")]
    with run_endpoint(kind, tmp_path) as port:
        shippers = [Shipper(kind, item, tmp_path / f"{n}.json", port) for n, item in enumerate(folders)]
        for folder, shipper in zip(folders, shippers, strict=True):
            folder.write(*range(3000))
            shipper.send_batches()
    assert received_numbers(tmp_path, kind) == list(range(3000))
    assert received_numbers(tmp_path, kind, "again") == list(range(3000))
    assert [item.progress.sent for item in shippers] == [3000, 3000]
    assert [item.progress.refused for item in shippers] == [0, 0]


def test_the_fields_of_a_record_are_sent(tmp_path: Path) -> None:
    folder = Folder(tmp_path / "a")
    for kind in KINDS:
        with run_endpoint(kind, tmp_path) as port:
            shipper = Shipper(kind, folder, tmp_path / f"{kind}-state.json", port)
            (folder.path.parents[2] / f"security/{kind}.log").write_text(line(1))
            shipper.send_batches()
    row = json.loads((tmp_path / "elasticsearch.json").read_text())
    assert row.pop("key").startswith("cluster-2026.01.31/")
    assert row == {
        "@timestamp": "2026-01-31T12:00:01.000001Z",
        "cluster": "shop",
        "stream": "security",
        "node": "web1",
        "service": "nginx",
        "severity": "info",
        "uid": "33",
        "speaker": "nginx",
        "pid": "12",
        "message": "number 1",
    }
    row = json.loads((tmp_path / "loki.json").read_text())
    del row["key"]
    assert row == {
        "cluster": "shop",
        "node": "web1",
        "service": "nginx",
        "severity": "info",
        "stream": "security",
        "at": "1769860801000001000",
        "message": "33 nginx[12]: number 1",
    }


def test_logs_from_before_the_first_start_are_not_sent(kind: str, folder: Folder, tmp_path: Path) -> None:
    folder.write(1)
    with run_endpoint(kind, tmp_path) as port:
        shipper = Shipper(kind, folder, tmp_path / "state.json", port)
        folder.write(2)
        shipper.send_batches()
    assert received_numbers(tmp_path, kind) == [2]


def test_an_outage_is_reported_and_loses_no_lines(kind: str, folder: Folder, tmp_path: Path) -> None:
    shipper = Shipper(kind, folder, tmp_path / "state.json")
    folder.write(1, 2)
    until = shipper.progress.until
    assert [shipper.shipping.send_batch() for _ in range(7)] == [1, 2, 4, 8, 15, 30, 30]
    message = "there (http://127.0.0.1:1): nothing listens there; the logs will be sent later"
    assert shipper.messages == [message]
    assert shipper.progress.status()["error"] == "nothing listens there"
    assert shipper.progress.until == until
    folder.rotate("20260201")
    folder.write(3)
    shipper.progress.save(force=True)
    with run_endpoint(kind, tmp_path) as port:
        restarted = Shipper(kind, folder, tmp_path / "state.json", port)
        restarted.send_batches()
    assert received_numbers(tmp_path, kind) == [1, 2, 3]
    assert restarted.progress.until > until


def test_a_wrong_password_is_reported_and_loses_no_lines(kind: str, folder: Folder, tmp_path: Path) -> None:
    with run_endpoint(kind, tmp_path, "Basic Y2x1c3RlcjpzZWNyZXQ=") as port:
        wrong = Shipper(kind, folder, tmp_path / "state.json", port, authorization="Basic")
        folder.write(1)
        wrong.shipping.send_batch()
        assert "the password, key or token is wrong (401" in wrong.progress.error
        assert "secret" not in wrong.progress.error
        wrong.progress.save(force=True)
        right = Shipper(kind, folder, tmp_path / "state.json", port, authorization="basic", user="cluster")
        right.send_batches()
    assert received_numbers(tmp_path, kind) == [1]
    assert right.progress.error == ""


def test_a_permanently_refused_record_is_skipped_and_reported(folder: Folder, tmp_path: Path) -> None:
    with run_endpoint("elasticsearch", tmp_path) as port:
        shipper = Shipper("elasticsearch", folder, tmp_path / "state.json", port)
        folder.path.write_text(line(1).replace("number", "unparsable"))
        shipper.shipping.send_batch()
        assert shipper.progress.error == "it answers (400: failed to parse)"  # no record was accepted
        folder.write(2)
        shipper.send_batches()
    assert received_numbers(tmp_path, "elasticsearch") == [2]
    assert shipper.progress.refused == 1
    assert "there: the endpoint refused 1 records permanently: failed to parse" in shipper.messages


@pytest.mark.parametrize(("alone", "refused"), [(False, 0), (True, 1)])
def test_old_lines_that_another_receiver_sent_are_skipped(
    folder: Folder, tmp_path: Path, alone: bool, refused: int
) -> None:
    with run_endpoint("loki", tmp_path) as port:
        shipper = Shipper("loki", folder, tmp_path / "state.json", port, alone=alone)  # type: ignore[arg-type]
        folder.path.write_text(
            line(1, second=3599) + line(2, second=3598).replace("T12", "T10") + line(3, second=3599)
        )
        shipper.send_batches()
    assert received_numbers(tmp_path, "loki") == [1, 3]
    assert shipper.progress.refused == refused


def test_large_batches_are_split(folder: Folder, tmp_path: Path) -> None:
    shipper = Shipper("loki", folder, tmp_path / "state.json")
    sizes: list[int] = []

    def post(_: str, body: bytes, __: str) -> tuple[int, str]:
        sizes.append(len(json.loads(body)["streams"][0]["values"]))
        return (204, "") if sizes[-1] <= 2 else (413, "too large")

    shipper.shipping.endpoint = SimpleNamespace(post=post)
    folder.write(*range(8))
    shipper.send_batches()
    assert sizes == [8, 4, 2, 2, 4, 2, 2]
    assert (shipper.progress.sent, shipper.progress.refused) == (8, 0)


def refusal(kind: str, reason: str = "", cause: str = "") -> dict[str, Any]:
    """Return the result of a record that Elasticsearch refused."""
    caused_by = {"caused_by": {"type": cause}} if cause else {}
    return {"status": 400, "error": {"type": kind, "reason": reason, **caused_by}}


@pytest.mark.parametrize(
    ("items", "found"),
    [
        ([{"status": 201}, {"status": 409, "error": {"reason": "exists"}}], 0),
        ([{"status": 201}, {"status": 429, "error": {"reason": "full"}}], "it is overloaded (429: full)"),
        ([{"status": 201}, {"status": 403, "error": {"reason": "no"}}], "writing is not permitted (403: no)"),
        ([{"status": 400, "error": {"reason": "shards"}}] * 2, "it answers (400: shards)"),
        ([{"status": 201}, refusal("mapper_parsing_exception"), refusal("document_parsing_exception")], 2),
        ([{"status": 201}, refusal("illegal_argument_exception", "", "max_bytes_length_exceeded_exception")], 1),
        *(
            (
                [{"status": 201}, refusal("mapper_parsing_exception"), refusal(kind, why)],
                f"it answers (400: {why})",
            )
            for kind, why in (
                ("validation_exception", "this cluster currently has [1000]/[1000] maximum shards open"),
                ("index_closed_exception", "closed"),
                ("illegal_argument_exception", "no write index is defined for alias [logs]"),
                ("mapper_parsing_exception", "Failed to parse mapping [_doc]"),
                ("document_parsing_exception", "failed to parse: Limit of total fields [5] has been exceeded"),
                ("an_exception_of_a_later_version", "new"),
            )
        ),
    ],
)
def test_each_record_of_a_bulk_request_has_its_own_status(items: list[dict[str, Any]], found: Any) -> None:
    text = json.dumps({"items": [{"create": item} for item in items]})
    if isinstance(found, int):
        assert elasticsearch.parse_refusals({}, 200, text)[0] == found
    else:
        with pytest.raises(endpoint.NotAcceptedError, match=r".*") as caught:
            elasticsearch.parse_refusals({}, 200, text)
        assert str(caught.value) == found


@pytest.mark.parametrize(("code", "text"), [(200, "<html>"), (200, "{}"), (503, "busy"), (301, ""), (404, "")])
def test_an_invalid_bulk_response_is_retried(code: int, text: str) -> None:
    with pytest.raises(endpoint.NotAcceptedError):
        elasticsearch.parse_refusals({}, code, text)


@pytest.mark.parametrize(
    ("code", "text"),
    [
        (400, "unmarshal error"),
        (400, ""),
        (429, ""),
        (500, "too old"),
        (401, "no org id"),
        (400, "Maximum active stream limit exceeded"),
        (400, "3 errors like: has timestamp too old; 1 errors like: missing required labels"),
        (
            400,
            "reason: 'Per stream rate limit exceeded',\nreason: 'entry too far behind', total ignored: 2 out of 9",
        ),
    ],
)
def test_records_are_resent_to_loki_unless_they_are_invalid(code: int, text: str) -> None:
    with pytest.raises(endpoint.NotAcceptedError):
        loki.parse_refusals({"alone": True}, code, text)


def test_records_that_loki_ignored_are_counted() -> None:
    text = "has timestamp too old\nuser 'x', total ignored: 3 out of 9\nuser 'x', total ignored: 1 out of 2"
    assert loki.parse_refusals({"alone": True}, 400, text)[0] == 4


@pytest.mark.parametrize(
    ("text", "alone", "refused"),
    [
        ("entry for stream '{a=\"b\"}' has timestamp too old", True, 1),
        ("1500 errors like: entry for stream '{a=\"b\"}' has timestamp too old", False, 1500),
        ("7 errors like: has timestamp too old; 1 errors like: Max entry size '9' bytes exceeded", True, 8),
        ("2 errors: has timestamp too old; has timestamp too new", True, 2),
        ("7 errors like: has timestamp too old; 2 errors like: entry too far behind", True, 9),
        ("7 errors like: has timestamp too old; 2 errors like: entry too far behind", False, 7),
    ],
)
def test_grouped_errors_of_loki_are_counted(text: str, alone: bool, refused: int) -> None:
    assert loki.parse_refusals({"alone": alone}, 400, text)[0] == refused
