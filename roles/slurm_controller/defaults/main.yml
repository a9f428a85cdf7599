---
slurm_controller_is_first: true
slurm_controller_rest: ""
slurm_controller_mail: {}
slurm_controller_refuses_mail: false
slurm_controller_certificate: /etc/cluster/certificates/slurm
