---
argument_specs:
  main:
    short_description: Install munge, the commands of Slurm, Open MPI and the users
    options:
      slurm_config: {type: list, elements: str, required: true, description: The lines of slurm.conf.}
      slurm_controllers: {type: list, elements: str, required: true, description: 'Names of the controllers, in their order.'}
      slurm_node: {type: str, description: Name of this node.}
      slurm_users: {type: dict, description: 'For each user by name, their uid and their keys.'}
      slurm_home: {type: str, description: The directory with the homes.}
      slurm_home_is_mounted: {type: bool, description: Whether that directory must be a mount point.}
      slurm_is_login: {type: bool, description: Whether the users' keys are installed.}
      slurm_mpi_config: {type: list, elements: str, description: 'The settings of Open MPI. Without any, no jobs start here or run here.'}
      slurm_metrics_seconds: {type: int, description: Interval of the metrics; 0 for none.}
