---
- name: Keep the definitions of the shares equal on all nodes
  ansible.builtin.command:
    cmd: "{{ __glusterfs_command }} reconcile"
  register: __glusterfs_reconcile_result
  throttle: 1 # one node at a time, so that clients can still mount the shares
  changed_when: __glusterfs_reconcile_result.stdout | default('') | length > 0 # the program prints what it changed
