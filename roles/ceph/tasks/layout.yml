---
- name: Set the options, the pools and the keys
  cluster.core.run_program:
    source: "{{ __ceph_source }}"
    arguments: "{{ ['change', 'layout'] + __ceph_arguments }}"
    output_as_report: true
  when: __ceph_is_first

- name: Give the daemons their keys
  cluster.core.run_program:
    source: "{{ __ceph_source }}"
    arguments: "{{ ['change', 'daemons'] + __ceph_arguments }}"
    output_as_report: true

- name: Restart the monitor for options that it reads only when it starts
  cluster.core.service_config:
    service: cluster-ceph-mon
    restart_config: "{{ __ceph_read_at_start.mon }}"
    reload: false
    may_restart: "{{ __ceph_command }} may-stop mon"
    healthy: "{{ __ceph_command }} healthy mon"
    timeout: "{{ __ceph_seconds }}"
  when: "'mon' in ceph_daemons"

- name: Run the manager
  cluster.core.service_config:
    service: cluster-ceph-mgr
    restart_config: "{{ __ceph_read_at_start.mgr }}"
    reload: false
    may_restart: "{{ __ceph_command }} may-stop mgr"
    healthy: "{{ __ceph_command }} healthy mgr"
    timeout: "{{ __ceph_seconds }}"
  when: "'mgr' in ceph_daemons"
