"""Install the TLS certificates that the other services need."""
