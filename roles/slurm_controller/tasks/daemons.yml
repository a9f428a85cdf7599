---
- name: Run the accounting
  cluster.core.service_config:
    service: slurmdbd
    restart_config: "{{ ['/etc/slurm/slurmdbd.conf', '/etc/systemd/system/slurmdbd.service.d'] + __slurm_controller_token_files }}"
    reload: false
    healthy: sacctmgr list clusters
    timeout: 180

- name: Run the controller
  cluster.core.service_config:
    service: slurmctld
    restart_config: "{{ ['/etc/slurm/slurm.conf', '/etc/systemd/system/slurmctld.service.d'] + __slurm_controller_token_files }}"
    reload: false
    healthy: "{{ __slurm_controller_command }} answers && sinfo"
    timeout: 120
