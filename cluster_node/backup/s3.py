"""Check the S3 bucket of a repository before restic uses it.

The check is needed for a clear error message. If a store refuses requests, restic retries for a minute and then
fails without giving the reason.
"""

import base64
import configparser
import hashlib
import http.client
import ssl
import time
from collections.abc import Mapping
from functools import cached_property
from http import HTTPStatus
from urllib.parse import quote, urlsplit

from cluster_node.backup.s3_errors import TIMEOUT, Response, StoreError, explain_exception, explain_response
from cluster_node.backup.s3_signature import signed_headers

PROBE_OBJECT = "probe"  # name of the object that tests write access; it is stored next to restic's objects
DEFAULT_REGION = "us-east-1"  # used to sign requests if the settings name no region
NOT_FOUND_CODES = {"NoSuchKey", ""}  # error codes for a missing object; some stores send no code
RETRY_DELAYS = (1, 2, 4, 8)  # seconds
TEMPORARY_STATUSES = (408, 429, 500, 502, 503, 504)
DROPPED_CONNECTION = (ConnectionResetError, BrokenPipeError, ssl.SSLEOFError, http.client.IncompleteRead)


class Bucket:
    """A repository location in an S3 bucket (see Location).

    Args:
        store: The address of the repository in restic's format, "s3:ENDPOINT/BUCKET/PREFIX".
        s3: The settings of the S3 store.
    """

    missing_hint = "was it removed? If you changed the store in the topology, copy the repository there first"

    def __init__(self, store: str, s3: Mapping[str, str]) -> None:
        self.s3, self.writable = s3, False
        self.prefix = store.removeprefix(f"s3:{s3['endpoint']}/{s3['bucket']}")
        self.region = s3["region"] or DEFAULT_REGION
        self.environment = {"AWS_SHARED_CREDENTIALS_FILE": s3["access"]}
        self.options = ["-o", f"s3.bucket-lookup={s3['bucket_lookup']}"]
        self.options += ["-o", f"s3.region={s3['region']}"] if s3["region"] else []
        self.options += ["--cacert", s3["authority"]] if s3["authority"] else []

    def has_repository(self) -> bool:
        """Return whether there is a repository. Raises StoreError if the store refuses the request."""
        response = self.request("GET", "config")
        if response.status == HTTPStatus.NOT_FOUND and response.code in NOT_FOUND_CODES:
            return False
        if response.status != HTTPStatus.OK:
            raise self.request_error(response, "read")
        return True

    def check_writable(self) -> None:
        """On the first call, write a small test object. Raises StoreError if the store refuses the write."""
        if not self.writable:
            response = self.request(
                "PUT", PROBE_OBJECT, b"Written by cluster to check whether the bucket is writable.\n"
            )
            if response.status != HTTPStatus.OK:
                raise self.request_error(response, "write")
            self.writable = True

    def request(self, method: str, name: str, body: bytes = b"") -> Response:
        """Send a request for an object. If no region is configured, retry with the region named in the error."""
        response = self.send_with_retries(method, name, body)
        if response.code == "AuthorizationHeaderMalformed" and response.region and not self.s3["region"]:
            self.region = response.region
            response = self.send_with_retries(method, name, body)
        return response

    def send_with_retries(self, method: str, name: str, body: bytes) -> Response:
        """Send a request. Repeat it if the store is overloaded, has an internal error or drops the connection."""
        for seconds in RETRY_DELAYS:
            try:
                response = self.send(method, name, body)
                if response.status not in TEMPORARY_STATUSES and response.code != "RequestTimeout":
                    return response
            except StoreError as error:
                if not isinstance(error.__cause__, DROPPED_CONNECTION):
                    raise
            time.sleep(seconds)
        return self.send(method, name, body)

    def send(self, method: str, name: str, body: bytes) -> Response:
        """Send one signed request. Raises StoreError if the store does not respond."""
        url, uses_dns_lookup = urlsplit(self.s3["endpoint"]), self.s3["bucket_lookup"] == "dns"
        host = f"{self.s3['bucket']}.{url.hostname}" if uses_dns_lookup else str(url.hostname)
        path = quote(f"{'' if uses_dns_lookup else '/' + self.s3['bucket']}{self.prefix}/{name}")
        port = f":{url.port}" if url.port else ""
        headers = signed_headers(method, host + port, path, body, self.keys, self.region, time.time())
        if body:  # required by buckets with a default retention (Object Lock)
            headers["content-md5"] = base64.b64encode(hashlib.md5(body, usedforsecurity=False).digest()).decode()
        try:
            connection = http.client.HTTPSConnection(host, url.port, timeout=TIMEOUT, context=self.tls_context)
            connection.request(method, path, body or None, headers)
            response = connection.getresponse()
            text = response.read(1 << 16).decode(errors="replace")
            return Response(response.status, text, response.getheader("Date", ""))
        except (OSError, http.client.HTTPException) as error:
            raise StoreError(f"S3 store {self.s3['endpoint']}: {explain_exception(error, host)}") from error

    @cached_property
    def tls_context(self) -> ssl.SSLContext:
        """The TLS settings. As in restic, a configured CA replaces the system's CAs.

        restic accepts a private CA that has no key usage extension, but Python 3.13's strict verification rejects
        such a CA. Strict verification is therefore turned off if a CA is configured.
        """
        context = ssl.create_default_context(cafile=self.s3["authority"] or None)
        if self.s3["authority"]:
            context.verify_flags &= ~ssl.VERIFY_X509_STRICT
        return context

    @cached_property
    def keys(self) -> tuple[str, str]:
        """The access key id and the secret access key."""
        parser = configparser.RawConfigParser()
        parser.read(self.s3["access"], encoding="utf-8")
        return parser["default"]["aws_access_key_id"], parser["default"]["aws_secret_access_key"]

    def request_error(self, response: Response, verb: str) -> StoreError:
        """Return the error for a refused request."""
        reason = explain_response(response, verb, self.s3["bucket"])
        return StoreError(f"S3 store {self.s3['endpoint']}: {reason}{response.message}")
