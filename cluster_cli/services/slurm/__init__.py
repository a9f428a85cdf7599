"""Slurm, with Open MPI and GPUs."""
