"""Explanations for errors of S3 stores."""

import re
import socket
import ssl
import time
from email.utils import parsedate_to_datetime
from http import HTTPStatus

from cluster_node.base.errors import RefusedError

TIMEOUT = 20.0  # seconds to wait for an answer
CLOCK_TOLERANCE = 15 * 60  # seconds (Amazon S3, "RequestTimeTooSkewed")
QUOTA = "bucket {bucket} is full: it has a quota"
# Codes in the answer (Amazon S3 API reference, "Error responses"; XMinio...: MinIO; QuotaExceeded: Ceph).
CODES = {
    "InvalidAccessKeyId": "it does not know the access key id",
    "SignatureDoesNotMatch": "the secret access key does not belong to the access key id",
    "AccessDenied": "the access key may not {verb} in bucket {bucket}",
    "AllAccessDisabled": "the access key may not {verb} in bucket {bucket}",
    "NoSuchBucket": "there is no bucket {bucket}: create it first",
    "PermanentRedirect": "bucket {bucket} is at another endpoint{where}",
    "AuthorizationHeaderMalformed": "bucket {bucket} is in another region{where}",
    "EntityTooLarge": QUOTA,
    "QuotaExceeded": QUOTA,
    "XMinioAdminBucketQuotaExceeded": QUOTA,
    "XMinioStorageFull": "the store is full",
    "MethodNotAllowed": "the store is read-only",
}


class StoreError(RefusedError):
    """A failed request to the store."""


class Answer:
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


def explain_answer(answer: Answer, verb: str, bucket: str) -> str:
    """Return why a store refused a request. `verb` is "read" or "write"."""
    difference = time.time() - answer.time if answer.time else 0
    if answer.code == "RequestTimeTooSkewed" or abs(difference) > CLOCK_TOLERANCE:
        direction = "ahead of" if difference > 0 else "behind"
        return f"the clock of this node is {abs(difference) / 60:.0f} minutes {direction} the store's"
    where = answer.element("Endpoint") or answer.region
    if answer.code in CODES:
        return CODES[answer.code].format(bucket=bucket, verb=verb, where=f", {where}" if where else "")
    if answer.status in (HTTPStatus.REQUEST_ENTITY_TOO_LARGE, HTTPStatus.INSUFFICIENT_STORAGE):
        return f"bucket {bucket} is full"
    if answer.status >= HTTPStatus.INTERNAL_SERVER_ERROR:
        return f"the store has an internal error ({answer.status})"
    return f"the store refuses to {verb} ({answer.status})"


def explain_exception(error: Exception, host: str) -> str:
    """Return why a store did not answer."""
    if isinstance(error, ssl.SSLCertVerificationError):
        reason = error.verify_message
        clock = ": is the clock of this node right?" if "expired" in reason or "not yet valid" in reason else ""
        return f"its certificate is not trusted ({reason}{clock})"
    if isinstance(error, ssl.SSLError):
        return f"it does not use TLS ({error.reason or error})"
    if isinstance(error, socket.gaierror):
        return f"the name {host} cannot be resolved ({error.strerror})"
    if isinstance(error, TimeoutError):
        return f"it does not answer within {TIMEOUT:.0f} s"
    return f"it does not answer ({getattr(error, 'strerror', None) or error})"
