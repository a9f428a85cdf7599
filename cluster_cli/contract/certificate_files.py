"""Paths of certificates on a node."""

FOLDER = "/etc/cluster/certificates"
BACKUP, MONITORING = "backup", "monitoring"  # certificates that several services use
AUTHORITY = f"{FOLDER}/ca.pem"  # the certificate of the root, which services trust


def folder(name: str) -> str:
    """Return the directory of a certificate. It has cert.pem, key.pem and, if `combined` is set, combined.pem."""
    return f"{FOLDER}/{name}"


def frontend_certificate(balancer: str, frontend: str, number: int = 0) -> str:
    """Return the name of a frontend's certificate. `number` is 0 for the main one, and counts additional ones."""
    return f"{balancer}-{frontend}" + (f".{number}" if number else "")
