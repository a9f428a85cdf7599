"""Explain restic's error messages."""

FULL_BUCKET = "the bucket is full: its quota is used up"
DAMAGED = "something in the repository was changed or is damaged"
TRUNCATED = "a file in the repository is truncated"
WRONG_KEY = "the key does not open the repository"
NO_RESPONSE = "the S3 store does not answer"
# Maps a fragment of a restic message to its explanation.
EXPLANATIONS = {
    "wrong password": WRONG_KEY,
    "no key found": WRONG_KEY,
    "ciphertext verification failed": DAMAGED,
    "is too small": TRUNCATED,
    "unexpected EOF": TRUNCATED,
    "invalid data returned": DAMAGED,
    "hash mismatch": DAMAGED,
    "does not match": DAMAGED,
    "no space left": "there is no space left",
    "Access Denied": "the S3 store denies access",
    "maximum allowed object size": FULL_BUCKET,
    "uota exceeded": FULL_BUCKET,
    "exceeds quota": FULL_BUCKET,
    "connection refused": NO_RESPONSE,
    "i/o timeout": NO_RESPONSE,
    "handshake timeout": NO_RESPONSE,
    "no such host": "the name of the S3 store cannot be resolved",
    "x509:": "the certificate of the S3 store is not trusted",
}


def explain_error(command: str, output: str) -> str:
    """Return restic's last messages, with an explanation if the error is a known one."""
    lines = [line.strip() for line in output.strip().splitlines() if not is_stack_trace(line)]
    text = f"restic {command}: {' / '.join(lines[-3:])[:400]}"
    explanation = next((explanation for fragment, explanation in EXPLANATIONS.items() if fragment in output), "")
    return f"{explanation} ({text})" if explanation else text


def is_stack_trace(line: str) -> bool:
    """Return whether a line belongs to a Go stack trace. Such lines are recognised by having no spaces."""
    return " " not in line.strip()
