"""Collect metrics of this node's services for node_exporter."""
