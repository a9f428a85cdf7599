"""Machines that the user provides."""
