"""Drills: inject faults, measure them as clients do, and compare the result with the objectives."""
