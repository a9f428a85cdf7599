"""The program that updates Debian packages."""
