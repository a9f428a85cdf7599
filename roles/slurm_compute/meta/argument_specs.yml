---
argument_specs:
  main:
    short_description: Run a compute node of Slurm
    options:
      slurm_compute_address: {type: str, required: true, description: The address at which the other nodes reach slurmd.}
      slurm_compute_partitions: {type: list, elements: str, required: true, description: The node's partitions.}
      slurm_compute_node: {type: str, description: Name of this node.}
      slurm_compute_mounts: {type: list, elements: str, description: The mount points without which the node is sick.}
      slurm_compute_checks: {type: dict, description: 'Further health checks, as shell commands by name.'}
      slurm_compute_gpu_driver: {type: bool, description: 'Whether an NVIDIA card gets its driver, with a reboot.'}
      slurm_compute_drained: {type: bool, description: Whether the node gets no jobs. The role then waits for the running ones.}
      slurm_compute_drain_seconds: {type: int, description: How long the role waits while no job ends.}
