"""Explain the errors of S3 stores."""

import re
import socket
import ssl
import time
from email.utils import parsedate_to_datetime
from http import HTTPStatus

from cluster_node.base.errors import RefusedError

TIMEOUT = 20.0  # how long to wait for a response
CLOCK_TOLERANCE = 15 * 60  # largest clock difference that Amazon S3 accepts ("RequestTimeTooSkewed")
QUOTA_EXCEEDED = "bucket {bucket} is full: its quota is used up"
# Maps an error code to its explanation. The XMinio... codes come from MinIO, and QuotaExceeded comes from Ceph.
# For the other codes, see "Error responses" in the Amazon S3 API reference.
EXPLANATIONS = {
    "InvalidAccessKeyId": "it does not know the access key id",
    "SignatureDoesNotMatch": "the secret access key does not belong to the access key id",
    "AccessDenied": "the access key has no {verb} permission for bucket {bucket}",
    "AllAccessDisabled": "the access key has no {verb} permission for bucket {bucket}",
    "NoSuchBucket": "there is no bucket {bucket}: create it first",
    "PermanentRedirect": "bucket {bucket} is at another endpoint{where}",
    "AuthorizationHeaderMalformed": "bucket {bucket} is in another region{where}",
    "EntityTooLarge": QUOTA_EXCEEDED,
    "QuotaExceeded": QUOTA_EXCEEDED,
    "XMinioAdminBucketQuotaExceeded": QUOTA_EXCEEDED,
    "XMinioStorageFull": "the store is full",
    "MethodNotAllowed": "the store is read-only",
}


class StoreError(RefusedError):
    """A failed request to the store."""


class Response:
    """An HTTP response of an S3 store.

    Args:
        text: The body of the response.
        date: The Date header, which gives the time on the store's clock.
    """

    def __init__(self, status: int, text: str, date: str) -> None:
        self.status, self.text = status, text if status != HTTPStatus.OK else ""
        try:
            self.time = parsedate_to_datetime(date).timestamp()
        except (TypeError, ValueError):
            self.time = 0.0

    def element(self, name: str) -> str:
        """Return the text of an XML element of the error document on one line, or "" if it is missing."""
        match = re.search(rf"<{name}>([^<]*)</{name}>", self.text)
        return " ".join(match[1].split())[:200] if match else ""

    @property
    def code(self) -> str:
        """The error code."""
        return self.element("Code")

    @property
    def region(self) -> str:
        """The region that the store expects."""
        return self.element("Region")

    @property
    def message(self) -> str:
        """The store's own message, to be appended to an explanation."""
        text = ": ".join(filter(None, (self.code, self.element("Message"))))
        return f" ({text})" if text else ""


def explain_response(response: Response, verb: str, bucket: str) -> str:
    """Return why a store refused a request. `verb` is "read" or "write"."""
    clock_skew = time.time() - response.time if response.time else 0
    if response.code == "RequestTimeTooSkewed" or abs(clock_skew) > CLOCK_TOLERANCE:
        direction = "ahead of" if clock_skew > 0 else "behind"
        return f"the clock of this node is {abs(clock_skew) / 60:.0f} minutes {direction} the store's"
    location = response.element("Endpoint") or response.region
    if response.code in EXPLANATIONS:
        return EXPLANATIONS[response.code].format(
            bucket=bucket, verb=verb, where=f", {location}" if location else ""
        )
    if response.status in (HTTPStatus.REQUEST_ENTITY_TOO_LARGE, HTTPStatus.INSUFFICIENT_STORAGE):
        return f"bucket {bucket} is full"
    if response.status >= HTTPStatus.INTERNAL_SERVER_ERROR:
        return f"the store has an internal error ({response.status})"
    return f"the store refuses the {verb} request ({response.status})"


def explain_exception(error: Exception, host: str) -> str:
    """Return why a store did not respond."""
    if isinstance(error, ssl.SSLCertVerificationError):
        reason = error.verify_message
        clock_hint = (
            ": is the clock of this node right?" if "expired" in reason or "not yet valid" in reason else ""
        )
        return f"its certificate is not trusted ({reason}{clock_hint})"
    if isinstance(error, ssl.SSLError):
        return f"it does not use TLS ({error.reason or error})"
    if isinstance(error, socket.gaierror):
        return f"the name {host} cannot be resolved ({error.strerror})"
    if isinstance(error, TimeoutError):
        return f"it does not answer within {TIMEOUT:.0f} s"
    return f"it does not answer ({getattr(error, 'strerror', None) or error})"
