---
# Applies the role with wrong variables, which the caller sets. The role must fail and change nothing. drift_words is a
# pattern that the error must match. The default pattern matches the error of a failed configuration check.
- name: Record the files and the service
  ansible.builtin.shell:
    cmd: |
      {{ drift_show_files }}
      {{ drift_show_service }}
  register: drift_before
  changed_when: false # it reads only

- name: Apply the role with wrong variables
  block:
    - name: Apply the role
      ansible.builtin.include_role:
        name: "{{ drift_role }}"

    - name: Fail if the role accepts this
      ansible.builtin.fail:
        msg: the role accepted wrong variables
  rescue:
    - name: Check the reason of the error
      ansible.builtin.assert:
        that: ansible_failed_result.msg is search(drift_words | default('the new text failed validation|rejected the new text'))
        fail_msg: "{{ ansible_failed_result.msg }}"
        quiet: true

- name: Record the files and the service again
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
