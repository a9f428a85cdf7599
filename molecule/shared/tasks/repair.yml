---
# Breaks the node with the shell command drift_break, and applies the role. Then checks that the files in drift_files
# have their original content again, and that the shell command drift_works succeeds.
- name: Break the node by hand
  ansible.builtin.shell:
    cmd: |
      {{ drift_show_files }}
      ( {{ drift_break }} ) >&2 || true
  register: drift_before
  changed_when: true # it breaks the node

- name: Apply the role
  ansible.builtin.include_role:
    name: "{{ drift_role }}"
    rolespec_validate: false # molecule's `converge` step has checked these variables

- name: Record the files, and check the service
  ansible.builtin.shell:
    cmd: |
      {{ drift_show_files }}
      ( {{ drift_works }} ) >&2
  register: drift_after
  failed_when: false # the next task reports errors
  changed_when: false # it reads only

- name: Check that the node is as before
  ansible.builtin.assert:
    that:
      - drift_after.stdout == drift_before.stdout
      - drift_after.rc == 0
    fail_msg: >-
      differs: {{ drift_before.stdout_lines | symmetric_difference(drift_after.stdout_lines) }};
      the output is: {{ drift_after.stderr_lines[-3:] }}
    quiet: true
