"""Drills: inject faults, measure their effect on clients, and compare the result with the objectives."""
