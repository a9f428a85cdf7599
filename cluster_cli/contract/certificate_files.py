"""Paths of certificates on a node."""

FOLDER = "/etc/cluster/certificates"
SUCCESSORS = "/var/lib/cluster/successors"  # see cluster_node/certificates/files.py
BACKUP, MONITORING = "backup", "monitoring"  # names of certificates that several services use
CA_FILE = f"{FOLDER}/ca.pem"  # the root CA certificate, which services trust


def folder(name: str) -> str:
    """Return the directory with cert.pem, key.pem and, if `Certificate.combined` is set, combined.pem."""
    return f"{FOLDER}/{name}"


def frontend_certificate(balancer: str, frontend: str, number: int = 0) -> str:
    """Return the name of a frontend's certificate. `number` is 0 for the main certificate, else 1, 2 and so on."""
    return f"{balancer}-{frontend}" + (f".{number}" if number else "")
