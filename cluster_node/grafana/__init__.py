"""Back up the database of Grafana."""
