"""The program that updates packages."""
