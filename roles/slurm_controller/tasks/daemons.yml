---
- name: Run the accounting
  cluster.core.service_config:
    service: slurmdbd
    restart_config: [/etc/slurm/slurmdbd.conf, "{{ __slurm_controller_token_key }}", /etc/systemd/system/slurmdbd.service.d]
    reload: false
    healthy: sacctmgr list clusters
    timeout: 180

- name: Run the controller
  cluster.core.service_config:
    service: slurmctld
    restart_config: [/etc/slurm/slurm.conf, "{{ __slurm_controller_token_key }}", /etc/systemd/system/slurmctld.service.d]
    reload: false
    healthy: "{{ __slurm_controller_command }} answers && sinfo"
    timeout: 120
