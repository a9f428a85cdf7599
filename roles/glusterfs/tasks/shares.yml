---
- name: Prepare the directories for copies
  ansible.builtin.command:
    cmd: "{{ __glusterfs_run }} prepare"
  changed_when: false # only a new share needs new directories, and the next task reports that change

- name: Create and change the shares
  ansible.builtin.command:
    cmd: "{{ __glusterfs_run }} {{ 'list' if ansible_check_mode else 'apply' }}"
    removes: "{{ __glusterfs_program }}" # the program is missing when `cluster plan` runs before the first `cluster up`
  run_once: true # one node makes the changes for the whole pool
  register: __glusterfs_applied
  check_mode: false # runs in check mode too, but then only lists the changes
  changed_when: __glusterfs_applied.stdout | default('') | length > 0 # the program prints what it changed
  failed_when: __glusterfs_applied.rc | default(0) != 0 and not ansible_check_mode

- name: Refill copies that were lost
  ansible.builtin.command:
    cmd: "{{ __glusterfs_run }} restore"
  register: __glusterfs_restored
  throttle: 1 # one node at a time, because refilling needs the other copies
  changed_when: __glusterfs_restored.stdout | default('') | length > 0 # the program prints what it changed
