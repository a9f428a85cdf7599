---
- name: Create the monitor
  cluster.core.run_program:
    source: "{{ __ceph_source }}"
    arguments: "{{ ['change', 'monitor'] + __ceph_arguments }}"
    output_as_report: true
  when: "'mon' in ceph_daemons"

- name: Run the monitor
  cluster.core.service_config:
    service: cluster-ceph-mon
    restart_config: "{{ __ceph_read_at_start.mon }}"
    reload: false
    may_restart: "{{ __ceph_command }} may-stop mon"
    healthy: "{{ __ceph_command }} healthy mon"
    timeout: "{{ __ceph_seconds }}"
  when: "'mon' in ceph_daemons"
