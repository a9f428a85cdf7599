"""Find the time sources that a machine had before `cluster` configured chrony."""
