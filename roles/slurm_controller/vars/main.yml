---
__slurm_controller_command: /usr/bin/python3 -IB /usr/local/lib/cluster/slurm
__slurm_controller_token_key: /etc/slurm/token.key

__slurm_controller_files:
  - path: /etc/slurm/slurmdbd.conf
    content: "{{ lookup('cluster.core.template', 'slurmdbd.conf.j2') }}"
    owner: slurm
    group: slurm
    mode: '0600'
    secret: true
  - path: "{{ __slurm_controller_token_key }}"
    content: "{{ lookup('cluster.core.secret', 'slurm_token_key') if slurm_controller_rest else '' }}"
    state: "{{ 'present' if slurm_controller_rest else 'absent' }}"
    owner: slurm
    group: slurm
    mode: '0600'
    secret: true
  - path: /etc/systemd/system/slurmdbd.service.d/50-cluster.conf
    content: "{{ lookup('cluster.core.template', 'slurmdbd.service.j2') }}"
  - path: /etc/systemd/system/slurmctld.service.d/50-cluster.conf
    content: "{{ lookup('cluster.core.template', 'slurmctld.service.j2') }}"
  - path: /etc/systemd/system/slurmrestd.service.d/50-cluster.conf
    content: "{{ lookup('cluster.core.template', 'slurmrestd.service.j2') }}"
    state: "{{ 'present' if slurm_controller_rest else 'absent' }}"
