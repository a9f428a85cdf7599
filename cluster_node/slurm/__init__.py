"""The programs of the nodes of Slurm."""
