"""The program that delays packets between the sites of a lab."""
