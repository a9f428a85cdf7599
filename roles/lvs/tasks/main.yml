---
- name: Install keepalived and ipvsadm
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'lvs') }}"

- name: Repair
  ansible.builtin.import_tasks: repair.yml

# keepalived refuses a configuration whose script is missing.
- name: Write the script that asks servers for their load
  cluster.core.managed_files:
    files: [{path: "{{ __lvs_weight_script }}", content: "{{ lookup('cluster.core.template', 'weight.sh.j2') }}", mode: "0755"}]
  when: __lvs_follows_load

- name: Write the configuration, the program and the units
  cluster.core.managed_files:
    files: >-
      {{ lookup('cluster.core.program', 'lvs.director', path=__lvs_program) + __lvs_files
         + (__lvs_reporter_units if lvs_metrics_seconds else []) }}

- name: Run the director with this configuration
  cluster.core.service_config:
    service: cluster-lvs
    config: ["{{ __lvs_config }}", "{{ __lvs_settings }}"]
    restart_config: ["{{ __lvs_unit }}", "{{ __lvs_clean_drop_in }}", "{{ __lvs_socket }}"]
    check: "{{ __lvs_check }} {{ __lvs_config }}"
    healthy: "{{ __lvs_run }} check"
    timeout: 30
    parts: "{{ __lvs_run }} parts"
    in_use: grep -qsx MASTER /run/keepalived-states/*

- name: Report metrics
  cluster.core.service_config:
    service: "{{ __lvs_reporter }}"
    restart_config: "{{ __lvs_reporter_units | map(attribute='path') }}"
    reload: false
    canary: true
  when: lvs_metrics_seconds > 0
