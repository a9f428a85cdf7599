---
- name: Check disks, clock, packages and settings
  ansible.builtin.command:
    argv: [python3, "-", look, "{{ __base_request | to_json }}"]
    stdin: "{{ lookup('cluster.core.program', 'preparation.node') }}"
  register: __base_state
  check_mode: false
  changed_when: false # the program only reads

- name: Stop if the checks found a problem
  ansible.builtin.fail:
    msg: "{{ (__base_state.stdout | from_json).problems | join(' ') }}"
  when: (__base_state.stdout | from_json).problems | length > 0
