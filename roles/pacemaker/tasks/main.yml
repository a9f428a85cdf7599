---
- name: Install Pacemaker
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'pacemaker') }}"

- name: Write the resources' secrets, the units' settings and the program
  cluster.core.managed_files:
    files: >-
      {{ __pacemaker_files + (__pacemaker_reporter_units if pacemaker_metrics_seconds else [])
         + lookup('cluster.core.program', 'pacemaker.main', path=__pacemaker_program) }}

- name: Check the agents, and keep their services from starting at boot
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'pacemaker.prepare') }}"
    arguments: ["{{ __pacemaker_step }}", "{{ pacemaker_agents | to_json }}"]
  register: __pacemaker_prepared
  changed_when: (__pacemaker_prepared.stdout | default('{}', true) | from_json).disabled | default([]) | length > 0

- name: Run Pacemaker
  cluster.core.service_config:
    service: pacemaker
    reload: false
    healthy: python3 -IB {{ __pacemaker_program }} joined
    timeout: 120

- name: Report metrics
  cluster.core.service_config:
    service: "{{ __pacemaker_reporter }}"
    restart_config: "{{ __pacemaker_reporter_units | map(attribute='path') }}"
    reload: false
    canary: true
  when: pacemaker_metrics_seconds > 0

# All members share the configuration, so any one of them can change it.
- name: Configure the resources  # noqa: run-once[task]
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'pacemaker.apply') }}"
    arguments: ["{{ __pacemaker_step }}", "{{ __pacemaker_request | to_json }}"]
    output_as_report: true
  register: __pacemaker_applied
  run_once: true

- name: Name what was added by hand  # noqa: run-once[task]
  cluster.core.notes:
    texts: "{{ (__pacemaker_applied.stdout | from_json).additions | map('regex_replace', '$', ' was added by hand, and is left alone') }}"
  run_once: true
