---
# The check comes first, because the package enables sbd, and Corosync does not start if sbd cannot.
- name: Check the watchdog and the disks
  cluster.core.run_program:
    source: "{{ __fencing_sbd_source }}"
    arguments: [check, look, "{{ __fencing_request | to_json }}"]

- name: Install sbd
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'fencing/sbd') }}"

- name: Prepare the disks and Pacemaker
  cluster.core.run_program:
    source: "{{ __fencing_sbd_source }}"
    arguments: [prepare, "{{ __fencing_mode }}", "{{ __fencing_request | to_json }}"]
    output_as_diff: true
  throttle: 1 # only the first node finds a disk empty
  register: __fencing_prepare_result
  changed_when: __fencing_prepare_result.stdout | length > 0 # the program prints what it changed

- name: Write the settings of sbd
  cluster.core.managed_files:
    files:
      - path: "{{ __fencing_sbd_drop_in }}"
        content: "{{ lookup('cluster.core.template', 'sbd.conf.j2') }}"
      - path: "{{ __fencing_sbd_options }}"
        content: "{{ lookup('cluster.core.template', 'sbd.j2') }}"

- name: Let sbd start with Corosync
  cluster.core.run_program:
    source: "{{ __fencing_sbd_source }}"
    arguments: [enable, "{{ __fencing_mode }}", "{}"]
    output_as_diff: true
  register: __fencing_enable_result
  changed_when: __fencing_enable_result.stdout | length > 0 # the program prints what it changed
