---
# Applies the role with correct variables, and checks that nothing changes. Include refuse.yml first, because this file
# compares the node with the state that refuse.yml recorded.
- name: Apply the role
  ansible.builtin.include_role:
    name: "{{ drift_role }}"
    rolespec_validate: false # molecule's `converge` step has checked these variables

- name: Check that neither the files nor the service have changed # noqa: risky-shell-pipe
  ansible.builtin.shell:
    cmd: ( {{ drift_show_files }}; {{ drift_show_service }} ) | diff {{ drift_record }} -
  changed_when: false # it reads only
