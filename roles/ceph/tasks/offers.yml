---
- name: Run the metadata server
  cluster.core.service_config:
    service: cluster-ceph-mds
    restart_config: "{{ __ceph_read_at_start.mds }}"
    reload: false
    may_restart: "{{ __ceph_command }} may-stop mds"
    healthy: "{{ __ceph_command }} healthy mds"
    timeout: "{{ __ceph_seconds }}"
  when: "'mds' in ceph_daemons"

- name: Run the S3 gateway
  cluster.core.service_config:
    service: cluster-ceph-rgw
    restart_config: "{{ __ceph_read_at_start.rgw }}"
    reload: false
    may_restart: "{{ __ceph_command }} may-stop rgw"
    healthy: "{{ __ceph_command }} healthy rgw"
    timeout: "{{ __ceph_seconds }}"
  when: "'rgw' in ceph_daemons"

- name: Create the shares and the images
  cluster.core.run_program:
    source: "{{ __ceph_source }}"
    arguments: "{{ ['change', 'offers'] + __ceph_arguments }}"
    output_as_report: true
  when: __ceph_is_first

- name: Create the accounts and the buckets
  cluster.core.run_program:
    source: "{{ __ceph_source }}"
    arguments: "{{ ['change', 'accounts'] + __ceph_arguments }}"
    output_as_report: true
  when: ceph_gateway | length > 0 and ceph_node == __ceph_gateways | first
