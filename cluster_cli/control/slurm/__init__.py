"""Act on a running Slurm."""
