"""Collect the software of a cluster in one file, and install from that file at a site without a network."""
