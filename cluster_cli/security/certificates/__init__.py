"""TLS certificates: those that the cluster's CA issues, the operator's own files, and those from ACME."""
