"""Code that changes a running service, with one folder for each service.

A service's `control.py` has its `Control` (see commands.py), and table.py lists them. Services import only the
shared modules in this folder and in sites/, never each other.
"""
