---
# Applies the role with settings that the caller has changed. The shell command drift_works then checks that the settings
# are in effect. The service must restart if drift_restarted is true, and must not restart otherwise.
- name: Record the service
  ansible.builtin.shell:
    cmd: |
      ( {{ drift_break | default('true') }} ) >&2
      {{ drift_show_service }}
  register: drift_before
  changed_when: true # the caller's command drift_break might change the node

- name: Apply the role
  ansible.builtin.include_role:
    name: "{{ drift_role }}"

- name: Record the service again, and check its settings
  ansible.builtin.shell:
    cmd: |
      {{ drift_show_service }}
      ( {{ drift_works }} ) >&2
  register: drift_after
  failed_when: false # the next task reports errors
  changed_when: false # it reads only

- name: Check the settings, and whether the service restarted
  ansible.builtin.assert:
    that:
      - (drift_after.stdout == drift_before.stdout) != drift_restarted
      - drift_after.rc == 0
    fail_msg: "{{ drift_before.stdout_lines }}, then {{ drift_after.stdout_lines }}; the output is: {{ drift_after.stderr }}"
    quiet: true
