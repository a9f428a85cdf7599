"""An S3 store is checked before restic uses it, and the store's errors are explained to the user."""

import hashlib
import io
import json
import socket
import ssl
import threading
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from email.utils import format_datetime
from http.server import BaseHTTPRequestHandler, HTTPServer
from ipaddress import IPv4Address
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.x509.oid import NameOID

from cluster_node.backup import repository, restic_errors, s3
from cluster_node.backup.backup import Backup
from cluster_node.backup.location import LocalDirectory, get_location
from cluster_node.backup.s3_signature import signed_headers
from cluster_node.backup.streams import OutputReader
from cluster_node.base.errors import RefusedError

KEYS = ("AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY")


class FakeS3(BaseHTTPRequestHandler):
    """A fake S3 store. `responses` maps each HTTP method to (status, error code, extra XML elements)."""

    responses: dict[str, tuple[int, str, str]]
    asked: list[tuple[str, str, str]]  # method, path, authorization
    failures: list[tuple[int, str, str]]  # sent before `responses`; the status 0 closes the connection
    date = ""

    def answer(self) -> None:
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        self.asked.append((self.command, self.path, self.headers["Authorization"]))
        status, code, extra = self.failures.pop() if self.failures else self.responses[self.command]
        if not status:
            return
        body = f"<Error><Code>{code}</Code><Message>So it is.</Message>{extra}</Error>".encode() if code else b""
        self.send_response_only(status)
        self.send_header("Date", self.date or format_datetime(datetime.now(UTC), usegmt=True))
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_PUT = answer  # noqa: N815 (http.server requires these names)

    def log_message(self, *_: Any) -> None:
        """Log nothing."""


def write_certificate(folder: Path) -> Path:
    """Write a self-signed certificate for 127.0.0.1 and its key to one file, and return the path."""
    key, name = ec.generate_private_key(ec.SECP256R1()), x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "s3")])
    now, names = datetime.now(UTC), x509.SubjectAlternativeName([x509.IPAddress(IPv4Address("127.0.0.1"))])
    builder = x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number())
    builder = builder.not_valid_before(now - timedelta(days=1)).not_valid_after(now + timedelta(days=1))
    cert = builder.add_extension(names, critical=False).sign(key, hashes.SHA256())
    pem, plain = serialization.Encoding.PEM, serialization.NoEncryption()
    private = key.private_bytes(pem, serialization.PrivateFormat.PKCS8, plain)
    file = folder / "server.pem"
    file.write_bytes(cert.public_bytes(pem) + private)
    return file


@pytest.fixture
def store(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[tuple[s3.Bucket, type[FakeS3]]]:
    """Run a fake S3 store, and return its bucket and its request handler class."""
    monkeypatch.setattr(s3, "RETRY_DELAYS", (0, 0))
    handler = type(
        "Handler", (FakeS3,), {"responses": {"GET": (404, "NoSuchKey", "")}, "asked": [], "failures": []}
    )
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(write_certificate(tmp_path))
    with HTTPServer(("127.0.0.1", 0), handler) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield bucket_at(tmp_path, server.server_port), handler
        server.shutdown()


def bucket_at(folder: Path, port: int, **overrides: str) -> s3.Bucket:
    (folder / "access.ini").write_text(
        f"[default]\naws_access_key_id = {KEYS[0]}\naws_secret_access_key = {KEYS[1]}\n"
    )
    settings = {
        "endpoint": f"https://127.0.0.1:{port}", "bucket": "backups", "bucket_lookup": "path", "region": "",
        "authority": str(folder / "server.pem"), "access": str(folder / "access.ini"), **overrides,
    }  # fmt: skip
    return s3.Bucket(f"s3:{settings['endpoint']}/backups/shop/bak2", settings)


def error_message(bucket: s3.Bucket, method: str = "has_repository") -> str:
    """Call a method of the bucket, and return its error message."""
    with pytest.raises(RefusedError) as raised:
        getattr(bucket, method)()
    return str(raised.value).removeprefix(f"S3 store {bucket.s3['endpoint']}: ")


@pytest.mark.parametrize("failure", [(503, "SlowDown"), (500, "InternalError"), (429, ""), (0, "")])
def test_a_temporary_failure_is_retried(store: tuple[s3.Bucket, type[FakeS3]], failure: tuple[int, str]) -> None:
    bucket, handler = store
    handler.responses = {"GET": (200, "", ""), "PUT": (200, "", "")}
    handler.failures = [(*failure, "")] * 2
    assert bucket.has_repository()
    handler.failures = [(*failure, "")] * 2
    bucket.check_writable()
    assert len(handler.asked) == 6


def test_a_repository_is_detected_by_its_config_object(store: tuple[s3.Bucket, type[FakeS3]]) -> None:
    bucket, handler = store
    assert bucket.has_repository() is False
    handler.responses = {"GET": (200, "", ""), "PUT": (200, "", "")}
    assert bucket.has_repository() is True
    for _ in range(2):
        bucket.check_writable()
    requests = [(method, path) for method, path, _ in handler.asked]
    config, probe = ("GET", "/backups/shop/bak2/config"), ("PUT", "/backups/shop/bak2/probe")
    assert requests == [config, config, probe], "a writable bucket is checked once"


@pytest.mark.parametrize(
    ("verb", "status", "code", "more", "words"),
    [
        ("has_repository", 403, "InvalidAccessKeyId", "", "it does not know the access key id"),
        ("has_repository", 403, "SignatureDoesNotMatch", "", "the secret access key does not belong to"),
        ("has_repository", 403, "AccessDenied", "", "the access key has no read permission for bucket backups"),
        ("check_writable", 403, "AccessDenied", "", "the access key has no write permission for bucket backups"),
        ("has_repository", 404, "NoSuchBucket", "", "there is no bucket backups: create it first"),
        (
            "has_repository", 301, "PermanentRedirect", "<Endpoint>s3.eu-west-1.example.com</Endpoint>",
            "bucket backups is at another endpoint, s3.eu-west-1.example.com",
        ),
        ("check_writable", 413, "EntityTooLarge", "", "bucket backups is full: its quota is used up"),
        ("check_writable", 403, "QuotaExceeded", "", "bucket backups is full"),
        ("check_writable", 507, "", "", "bucket backups is full"),
        ("has_repository", 503, "SlowDown", "", "the store has an internal error (503)"),
        ("has_repository", 418, "", "", "the store refuses the read request (418)"),
    ],
)  # fmt: skip
def test_refusals_are_explained(
    store: tuple[s3.Bucket, type[FakeS3]], verb: str, status: int, code: str, more: str, words: str
) -> None:
    bucket, handler = store
    handler.responses = {"GET": (status, code, more), "PUT": (status, code, more)}
    error = error_message(bucket, verb)
    assert error.startswith(words)
    assert not code or error.endswith(f"({code}: So it is.)")
    assert KEYS[1] not in error


@pytest.mark.parametrize(("minutes", "words"), [(40, "40 minutes behind"), (-40, "40 minutes ahead of")])
def test_wrong_clock_is_reported(store: tuple[s3.Bucket, type[FakeS3]], minutes: int, words: str) -> None:
    bucket, handler = store
    handler.date = format_datetime(datetime.now(UTC) + timedelta(minutes=minutes), usegmt=True)
    for code in ("RequestTimeTooSkewed", "AccessDenied"):  # some stores return only AccessDenied
        handler.responses = {"GET": (403, code, "")}
        assert error_message(bucket).startswith(f"the clock of this node is {words} the store's")


def test_region_of_the_store_is_used(store: tuple[s3.Bucket, type[FakeS3]], tmp_path: Path) -> None:
    bucket, handler = store
    handler.responses = {"GET": (400, "AuthorizationHeaderMalformed", "<Region>eu-central-1</Region>")}
    assert "is in another region, eu-central-1" in error_message(bucket)
    assert [header.split("/")[2] for _, _, header in handler.asked] == ["us-east-1", "eu-central-1"]
    handler.asked.clear()
    port = int(bucket.s3["endpoint"].rpartition(":")[2])
    assert "is in another region" in error_message(bucket_at(tmp_path, port, region="eu-west-1"))
    assert len(handler.asked) == 1, "a configured region is not changed"


def test_an_unreachable_store_is_reported(tmp_path: Path) -> None:
    write_certificate(tmp_path)
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))  # nothing listens on this port
        port = unused.getsockname()[1]
        assert error_message(bucket_at(tmp_path, port)) == "it does not answer (Connection refused)"
    unreachable = bucket_at(tmp_path, 443, endpoint="https://store.invalid")
    assert error_message(unreachable).startswith("the name store.invalid cannot be resolved")


def test_an_untrusted_certificate_is_reported(store: tuple[s3.Bucket, type[FakeS3]], tmp_path: Path) -> None:
    with_ca, handler = store
    without_ca = bucket_at(tmp_path, int(with_ca.s3["endpoint"].rpartition(":")[2]), authority="")
    assert error_message(without_ca).startswith("its certificate is not trusted (self")
    assert handler.asked == [], "the store received no request"


def test_an_https_url_for_a_store_without_tls_is_reported(tmp_path: Path) -> None:
    write_certificate(tmp_path)
    with HTTPServer(("127.0.0.1", 0), BaseHTTPRequestHandler) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        assert error_message(bucket_at(tmp_path, server.server_port)).startswith("it does not use TLS")
        server.shutdown()


def test_the_bucket_can_be_part_of_the_host_name(store: tuple[s3.Bucket, type[FakeS3]], tmp_path: Path) -> None:
    bucket, _ = store
    port = int(bucket.s3["endpoint"].rpartition(":")[2])
    by_host = bucket_at(tmp_path, port, bucket_lookup="dns", endpoint=f"https://invalid:{port}")
    assert error_message(by_host).startswith("the name backups.invalid cannot be resolved")


def test_signature_depends_on_time_body_and_region() -> None:
    """The signed headers cover the time, the body and the region, and do not reveal the secret key.

    The scenario molecule/backup checks that a real store accepts the signature.
    """
    headers = signed_headers("PUT", "store:9000", "/b/probe", b"x", KEYS, "eu-central-1", 1_369_353_600)
    assert headers["x-amz-date"] == "20130524T000000Z"
    assert headers["x-amz-content-sha256"] == hashlib.sha256(b"x").hexdigest()
    scope = "20130524/eu-central-1/s3/aws4_request"
    assert (
        f"Credential={KEYS[0]}/{scope}, SignedHeaders=host;x-amz-content-sha256;x-amz-date"
        in headers["authorization"]
    )
    other = signed_headers("PUT", "store:9000", "/b/probe", b"y", KEYS, "eu-central-1", 1_369_353_600)
    assert headers["authorization"] != other["authorization"]
    assert KEYS[1] not in json.dumps(headers)


def test_restic_gets_the_options_and_credentials_of_the_bucket(tmp_path: Path) -> None:
    bucket = bucket_at(tmp_path, 1, region="eu-central-1")
    expected = [
        "-o",
        "s3.bucket-lookup=path",
        "-o",
        "s3.region=eu-central-1",
        "--cacert",
        str(tmp_path / "server.pem"),
    ]
    assert bucket.options == expected
    assert bucket.environment == {"AWS_SHARED_CREDENTIALS_FILE": str(tmp_path / "access.ini")}


def test_restic_does_not_start_if_the_store_is_unusable(
    store: tuple[s3.Bucket, type[FakeS3]], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    bucket, handler = store
    handler.responses = {"GET": (200, "", ""), "PUT": (413, "EntityTooLarge", "")}
    monkeypatch.setattr(repository, "REPOSITORY_ID_FILE", str(tmp_path / "repository"))
    monkeypatch.setattr(repository.subprocess, "Popen", lambda *_, **__: pytest.fail("restic was started"))
    settings = {"store": "s3:x", "s3": bucket.s3, "key": "k", "compression": "auto", "cluster": "shop"}
    repo = repository.Repository({**settings, "store": f"s3:{bucket.s3['endpoint']}/backups/shop/bak2"})
    with pytest.raises(RefusedError, match="backups is full"):
        repo.put(Backup("f1", "main", "full", 1.0, "db1"), [b"rows"], "r1")
    handler.responses = {"GET": (403, "InvalidAccessKeyId", "")}
    with pytest.raises(RefusedError, match="does not know the access key id"):
        repo.snapshots()
    handler.responses = {"GET": (404, "NoSuchKey", "")}
    with pytest.raises(RefusedError, match="there is no repository at s3:.*/bak2: `cluster up` creates it"):
        repo.snapshots()
    (tmp_path / "repository").write_text("an id")
    for method in (repo.open, repo.snapshots):
        with pytest.raises(RefusedError, match="but one existed: was it removed"):
            method()


def test_store_is_queried_only_once(
    store: tuple[s3.Bucket, type[FakeS3]], monkeypatch: pytest.MonkeyPatch
) -> None:
    bucket, handler = store
    handler.responses = {"GET": (200, "", "")}
    process = SimpleNamespace(communicate=lambda: (b"[]", b""), returncode=0)
    monkeypatch.setattr(repository.subprocess, "Popen", lambda *_, **__: process)
    url = f"s3:{bucket.s3['endpoint']}/backups/shop/bak2"
    repo = repository.Repository({"store": url, "s3": bucket.s3, "key": "k", "compression": "auto"})
    for _ in range(2):
        assert repo.snapshots() == ([], [])
    assert len(handler.asked) == 1


def test_a_directory_can_be_the_repository(tmp_path: Path) -> None:
    for settings in ({"store": str(tmp_path)}, {"store": str(tmp_path), "s3": {}}):
        folder = get_location(settings)
        assert isinstance(folder, LocalDirectory)
        assert not folder.has_repository()
    (tmp_path / "config").touch()
    assert get_location({"store": str(tmp_path)}).has_repository()


def test_errors_of_restic_have_no_stack_trace() -> None:
    text = (
        "Save(<lock/d6c32c8d47>) returned error, retrying after 15.3s: client.PutObject: Upload exceeds quota.\n"
        "Upload exceeds quota.\nclient.PutObject\ngithub.com/restic/restic/internal/backend/s3.(*Backend).Save\n"
        "\tgithub.com/restic/restic/internal/backend/s3/s3.go:307\nunable to create lock in backend\n"
    )
    error = restic_errors.explain_error("backup", text)
    assert error.startswith("the bucket is full: its quota is used up (restic backup: ")
    assert "github.com" not in error


def test_a_stack_trace_does_not_hide_the_reason() -> None:
    trace = "".join(f"main.step{number}\n\tgithub.com/restic/restic/{number}.go:7\n" for number in range(30))
    text = f"write /srv/locks/4a: no space left on device\n{trace}unable to create lock in backend\n"
    process = SimpleNamespace(stderr=io.BytesIO(text.encode()), stdout=io.BytesIO(b'{"a":1}\n'))
    output = OutputReader(process)
    assert output.text("stdout") == '{"a":1}\n'
    assert restic_errors.explain_error("backup", output.text("stderr")).startswith(
        "there is no space left (restic backup: write"
    )
