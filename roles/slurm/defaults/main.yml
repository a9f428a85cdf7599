---
slurm_node: "{{ inventory_hostname }}"
slurm_users: {}
slurm_home: /home
slurm_home_is_mounted: false
slurm_is_login: false
slurm_mpi_config: []
slurm_metrics_seconds: 0
