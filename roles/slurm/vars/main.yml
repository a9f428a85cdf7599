---
__slurm_program: /usr/local/lib/cluster/slurm
__slurm_reporter: cluster-slurm-metrics
__slurm_reporter_units: >-
  {{ lookup('cluster.core.template', 'reporter.conf.j2') | cluster.core.metrics_units(__slurm_reporter, slurm_metrics_seconds) }}
__slurm_settings: {node: "{{ slurm_node }}", controllers: "{{ slurm_controllers }}"}
__slurm_user_request:
  users: "{{ dict(slurm_users | zip(slurm_users.values() | map(attribute='uid'))) }}"
  home: "{{ slurm_home }}"
  home_is_mounted: "{{ slurm_home_is_mounted }}"
  makes_homes: "{{ slurm_mpi_config | length > 0 }}"

__slurm_files:
  - path: /etc/slurm/slurm.conf
    content: "{{ lookup('cluster.core.template', 'lines.conf.j2', template_vars={'lines': slurm_config}) }}"
    validate: env SLURM_CONF=%s scontrol show hostnames any
  - path: /etc/slurm/cgroup.conf
    content: "{{ lookup('cluster.core.template', 'cgroup.conf.j2') }}"
  - path: /etc/munge/munge.key
    content: "{{ lookup('cluster.core.secret', 'slurm_munge_key') }}"
    owner: munge
    group: munge
    mode: '0400' # as the package sets it at each installation
    secret: true
  - path: /etc/systemd/system/munge.service.d/50-cluster.conf
    content: "# Written by cluster.\n[Service]\nRestart=always\nRestartSec=1s\n"
  - path: /etc/cluster/slurm.json
    content: "{{ __slurm_settings | to_nice_json }}\n"
