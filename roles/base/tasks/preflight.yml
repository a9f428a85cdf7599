---
- name: Check disks, clock, packages and settings
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'preparation.node') }}"
    arguments: [look, "{{ __base_request | to_json }}"]
  register: __base_state

- name: Stop if the checks found a problem
  ansible.builtin.fail:
    msg: "{{ (__base_state.stdout | from_json).problems | join(' ') }}"
  when: (__base_state.stdout | from_json).problems | length > 0
