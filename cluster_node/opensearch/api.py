"""Send requests to the OpenSearch on this node."""

import json
from contextlib import closing
from http.client import HTTPConnection, HTTPException
from typing import Any

from cluster_node.base.errors import RefusedError

PORT = 9201  # on loopback, behind the proxy
NOT_FOUND = 404


def request(method: str, path: str, body: Any = None, seconds: float = 60) -> Any:
    """Return the answer, or None if the path does not exist. Raises RefusedError."""
    try:
        with closing(HTTPConnection("127.0.0.1", PORT, timeout=seconds)) as connection:
            text = None if body is None else json.dumps(body)
            connection.request(method, path, text, {"Content-Type": "application/json"})
            response = connection.getresponse()
            answer = json.load(response)
    except (OSError, HTTPException, ValueError) as error:
        raise RefusedError(f"OpenSearch does not answer: {error}") from None
    if response.status == NOT_FOUND:
        return None
    if isinstance(answer, dict) and "error" in answer:
        raise RefusedError(f"OpenSearch refuses {method} {path}: {json.dumps(answer['error'])[:300]}")
    return answer
