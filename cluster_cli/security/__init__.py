"""Manage secrets, certificates and SSH access on the control machine."""
