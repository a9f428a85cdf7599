---
- name: Let Corosync start without sbd
  cluster.core.run_program:
    source: "{{ __fencing_sbd_source }}"
    arguments: [retire, "{{ __fencing_mode }}", "{}"]
    output_as_diff: true
  register: __fencing_retire_result
  changed_when: __fencing_retire_result.stdout | length > 0 # the program prints what it changed

- name: Remove the settings of sbd
  cluster.core.managed_files:
    files:
      - {path: "{{ __fencing_sbd_options }}", state: absent}
      - {path: "{{ __fencing_sbd_drop_in }}", state: absent}
  when: __fencing_retire_result.stdout | length > 0
