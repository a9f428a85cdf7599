---
# Applies the role with wrong variables, which the caller sets. The role must fail and change nothing. drift_words is a
# pattern that the error must match. The default pattern matches the error of a failed configuration check.
- name: Record the files and the service
  ansible.builtin.shell:
    cmd: ( {{ drift_show_files }}; {{ drift_show_service }} ) >{{ drift_record }}
  changed_when: false # it changes no service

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

- name: Check that neither the files nor the service have changed # noqa: risky-shell-pipe
  ansible.builtin.shell:
    cmd: ( {{ drift_show_files }}; {{ drift_show_service }} ) | diff {{ drift_record }} -
  changed_when: false # it reads only
