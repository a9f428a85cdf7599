---
- name: Install munge and the commands of Slurm
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'slurm', *(['slurm/mpi'] if slurm_mpi_config else [])) }}"

- name: Write the configuration, the keys and the program
  cluster.core.managed_files:
    files: >-
      {{ __slurm_files + (lookup('cluster.core.template', 'files.json.j2') | from_json)
         + lookup('cluster.core.program', 'slurm.main', path=__slurm_program)
         + (__slurm_reporter_units if slurm_metrics_seconds else []) }}

- name: Create the users, and lock former ones
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'slurm.users') }}"
    arguments: ["{{ 'look' if ansible_check_mode else 'apply' }}", "{{ __slurm_user_request | to_json }}"]
    output_as_report: true

- name: Run munge
  cluster.core.service_config:
    service: munge
    restart_config: [/etc/munge/munge.key]
    reload: false
    healthy: munge --no-input | unmunge
    canary: true

- name: Report metrics
  cluster.core.service_config:
    service: "{{ __slurm_reporter }}"
    restart_config: "{{ __slurm_reporter_units | map(attribute='path') }}"
    reload: false
    canary: true
  when: slurm_metrics_seconds > 0
