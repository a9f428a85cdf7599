"""Manage TLS certificates, which come from the cluster's CA, the operator's files, or an ACME service."""
