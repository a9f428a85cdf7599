---
# Applies the role with correct variables, and checks that nothing changes. Include refuse.yml first, because this file
# compares the node with the state that refuse.yml recorded (drift_before).
- name: Apply the role
  ansible.builtin.include_role:
    name: "{{ drift_role }}"
    rolespec_validate: false # molecule's `converge` step has checked these variables

- name: Record the files and the service
  ansible.builtin.shell:
    cmd: |
      {{ drift_show_files }}
      {{ drift_show_service }}
  register: drift_after
  changed_when: false # it reads only

- name: Check that nothing has changed
  ansible.builtin.assert:
    that: drift_after.stdout == drift_before.stdout
    fail_msg: "differs: {{ drift_before.stdout_lines | symmetric_difference(drift_after.stdout_lines) }}"
    quiet: true
