---
- name: Check that the disks have room for the data, if Ceph did not answer before
  cluster.core.run_program:
    source: "{{ __ceph_source }}"
    arguments: [room, "{{ ceph_layout | to_json }}", "{{ __ceph_listed_disks | to_json }}"]
  when: __ceph_is_first and not __ceph_is_new and __ceph_room.stdout | default('') != 'true'

- name: Create an OSD on each empty disk
  cluster.core.run_program:
    source: "{{ __ceph_source }}"
    arguments: "{{ ['change', 'disks'] + __ceph_arguments }}"
    output_as_report: true
  when: "'osd' in ceph_daemons"

- name: Run the OSDs
  cluster.core.service_config:
    service: cluster-ceph-osds
    restart_config: "{{ __ceph_read_at_start.osd }}"
    reload: false
    may_restart: "{{ __ceph_command }} may-stop osd"
    healthy: "{{ __ceph_command }} healthy osd"
    timeout: "{{ __ceph_seconds }}"
  when: "'osd' in ceph_daemons"

- name: Move the data from the disks that leave
  cluster.core.run_program:
    source: "{{ __ceph_source }}"
    arguments: "{{ ['change', 'weights'] + __ceph_arguments }}"
    output_as_report: true

- name: Wait for the recovery
  cluster.core.wait_for_work:
    command: "{{ __ceph_command }} recovery {{ 'first' if __ceph_is_first else '' }}"
    patience: "{{ __ceph_patience }}"
    hint: see `cluster status`; the other disks must be up, and have room

- name: Remove the OSDs that have no data left
  cluster.core.run_program:
    source: "{{ __ceph_source }}"
    arguments: "{{ ['change', 'removal'] + __ceph_arguments }}"
    output_as_report: true
