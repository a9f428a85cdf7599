"""Provide general helpers for errors, files, numbers and command results."""
