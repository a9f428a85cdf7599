"""Sign requests to an S3 store (AWS Signature Version 4, "Create a signed AWS API request")."""

import hashlib
import hmac
import time


def signed_headers(
    method: str, host: str, path: str, body: bytes, keys: tuple[str, str], region: str, now: float
) -> dict[str, str]:
    """Return the headers of a signed request.

    Args:
        path: The URL path exactly as it is sent, without a query.
        keys: The access key id and the secret access key.
        now: The current time in seconds since 1970.
    """
    timestamp = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime(now))
    digest = hashlib.sha256(body).hexdigest()
    headers = {"host": host, "x-amz-content-sha256": digest, "x-amz-date": timestamp}
    header_names = ";".join(headers)
    canonical_headers = "".join(f"{name}:{value}\n" for name, value in headers.items())
    canonical_request = f"{method}\n{path}\n\n{canonical_headers}\n{header_names}\n{digest}"
    scope = f"{timestamp[:8]}/{region}/s3/aws4_request"
    string_to_sign = (
        f"AWS4-HMAC-SHA256\n{timestamp}\n{scope}\n{hashlib.sha256(canonical_request.encode()).hexdigest()}"
    )
    key = f"AWS4{keys[1]}".encode()
    for part in (*scope.split("/"), string_to_sign):
        key = hmac.new(key, part.encode(), hashlib.sha256).digest()
    credential = f"Credential={keys[0]}/{scope}, SignedHeaders={header_names}, Signature={key.hex()}"
    return {**headers, "authorization": f"AWS4-HMAC-SHA256 {credential}"}
