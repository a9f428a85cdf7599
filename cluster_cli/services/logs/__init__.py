"""The service that collects the logs of all nodes and can forward them to external endpoints."""
