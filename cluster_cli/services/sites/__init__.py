"""Databases with a second site."""
