"""The program that delays packets between the sites of a lab (a test cluster), to simulate their distance."""
