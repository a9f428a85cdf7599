"""The topology file: its model, its validation, and the values that are derived from it."""
