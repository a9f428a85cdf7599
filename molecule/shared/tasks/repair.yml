---
# Breaks the node with the shell command drift_break, and applies the role. Then checks that the files in drift_files
# have their original content again, and that the shell command drift_works succeeds.
- name: Break the node by hand
  ansible.builtin.shell:
    cmd: |
      ( {{ drift_show_files }} ) >{{ drift_record }}
      ( {{ drift_break }} ) >&2 || true
  changed_when: true # it breaks the node

- name: Apply the role
  ansible.builtin.include_role:
    name: "{{ drift_role }}"
    rolespec_validate: false # molecule's `converge` step has checked these variables

- name: Check that the files are as before, and that the service works # noqa: risky-shell-pipe
  ansible.builtin.shell:
    cmd: |
      ( {{ drift_show_files }} ) | diff {{ drift_record }} - || exit
      {{ drift_works }}
  changed_when: false # it reads only
