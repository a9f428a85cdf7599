"""Databases and shares with a second site."""
