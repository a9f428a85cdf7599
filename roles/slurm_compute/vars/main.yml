---
__slurm_compute_command: /usr/bin/python3 -IB /usr/local/lib/cluster/slurm
__slurm_compute_found: "{{ __slurm_compute_look.stdout | from_json }}"
__slurm_compute_hardware: "{{ __slurm_compute_found.hardware }}"
__slurm_compute_wait_hint: >-
  Let the jobs end, or stop them with `scontrol requeue JOB` or `scancel JOB`; then repeat this command
__slurm_compute_settings:
  node: "{{ slurm_compute_node }}"
  address: "{{ slurm_compute_address }}"
  partitions: "{{ slurm_compute_partitions }}"
  mounts: "{{ slurm_compute_mounts }}"
  checks: "{{ slurm_compute_checks }}"
  drained: "{{ slurm_compute_drained }}"

__slurm_compute_files:
  - path: /etc/cluster/slurm-compute.json
    content: "{{ __slurm_compute_settings | to_nice_json }}\n"
    mode: '0600'
  - path: /etc/cluster/slurm-hardware.json
    content: "{{ __slurm_compute_hardware | to_nice_json }}\n"
  - path: /etc/slurm/gres.conf
    content: "{{ lookup('cluster.core.template', 'gres.conf.j2') }}"
  - path: /usr/local/lib/cluster/slurm-health
    content: "{{ lookup('cluster.core.template', 'health.sh.j2') }}"
    mode: '0755'
  - path: /etc/systemd/system/slurmd.service.d/50-cluster.conf
    content: "{{ lookup('cluster.core.template', 'slurmd.service.j2') }}"
