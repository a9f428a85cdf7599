---
- name: Set up Slurm (all its nodes)
  hosts: "{{ 'cluster_role_slurm' if 'cluster_role_slurm' in groups else 'slurm' }}"
  gather_facts: true
  become: true
  roles:
    - role: slurm

- name: Set up Slurm (controllers)
  hosts: slurm_controller
  gather_facts: true
  become: true
  any_errors_fatal: true # compute nodes cannot register without a controller
  roles:
    - role: slurm_controller

- name: Set up Slurm (compute nodes)
  hosts: slurm_compute
  gather_facts: true
  become: true
  roles:
    - role: slurm_compute
