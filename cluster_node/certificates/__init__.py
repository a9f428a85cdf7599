"""Renew the certificates of a node without the control machine."""
