"""Forecast when resources will run out, based on the metrics of the monitoring nodes."""
