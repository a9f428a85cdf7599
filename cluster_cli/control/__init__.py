"""Code that changes a running service, with one folder for each service."""
