---
slurm_controller_is_first: true
slurm_controller_rest: ""
