"""Operator accounts, and the programs that operators may run as root."""
