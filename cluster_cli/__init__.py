"""Provision and verify a high-availability stack that one topology file describes."""

__version__ = "0.2.0"
