"""The monitoring services, which provide metrics, alerts, the status page and Grafana."""
