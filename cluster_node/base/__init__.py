"""Code that the programs of several roles share."""
