"""Create, encrypt, rotate and redact a cluster's secrets."""
