---
slurm_compute_node: "{{ inventory_hostname }}"
slurm_compute_mounts: []
slurm_compute_checks: {}
slurm_compute_gpu_driver: false
slurm_compute_drained: false
slurm_compute_drain_seconds: 86400
