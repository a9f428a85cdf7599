---
- name: Install the initiator and multipath
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'san') }}"

- name: Write the settings, the units and the program
  cluster.core.managed_files:
    files: "{{ __san_files + __san_metrics_files + lookup('cluster.core.program', 'san.main', path=__san_program) }}"

- name: Run the daemons
  cluster.core.service_config:
    service: "{{ item.service }}"
    config: "{{ item.config | default([]) }}"
    check: "{{ item.check | default(omit) }}"
  loop:
    - service: multipathd
      config: ["{{ __san_multipath_file }}"]
      check: "! multipath -t 2>&1 | grep -E 'cluster.conf( line|:)' >&2" # it reports mistakes, but does not fail
    - service: iscsid
  loop_control:
    label: "{{ item.service }}"

- name: Log in, and wait for the LUNs
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'san.main') }}"
    arguments: [login, '90']
    output_as_report: true
  when: not ansible_check_mode

- name: Log in at each boot
  cluster.core.service_config:
    service: cluster-san
    config: ["{{ __san_unit }}"] # a restart would unmount the LUNs

- name: Report the paths to the monitoring
  cluster.core.service_config:
    service: cluster-san-metrics
    restart_config: "{{ __san_metrics_files | map(attribute='path') }}"
    reload: false
  when: san_metrics_seconds > 0

- name: Format and mount the LUNs
  ansible.builtin.include_role:
    name: mounts
  vars:
    mounts_filesystems: "{{ san_filesystems }}"
  when: san_filesystems | length > 0
