"""Chooses groups of tests, runs them side by side, and records which passed on which commit."""
