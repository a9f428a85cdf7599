---
- name: Prepare the brick directories
  ansible.builtin.command:
    cmd: "{{ __glusterfs_with_umask }} {{ __glusterfs_command }} prepare"
  changed_when: false # only a new share needs new directories, and the next task reports that change

- name: Report the NFS export IDs that are in use
  ansible.builtin.command:
    cmd: "{{ __glusterfs_command }} report_ids"
  throttle: 1 # one node at a time, because GlusterFS refuses concurrent changes to a volume
  changed_when: false # only a share without a stored ID gets a report, and the next task reports that change

- name: Create and change the shares
  ansible.builtin.command:
    cmd: "{{ __glusterfs_with_umask }} {{ __glusterfs_command }} {{ 'list' if ansible_check_mode else 'apply' }}"
    removes: "{{ __glusterfs_program }}" # the program is missing when `cluster plan` runs before the first `cluster up`
  throttle: 1 # the first member of the pool makes all changes; a new node is no member yet
  register: __glusterfs_apply_result
  check_mode: false # runs in check mode too, but then only lists the changes
  changed_when: __glusterfs_apply_result.stdout | default('') | length > 0 # the program prints what it changed
  failed_when: __glusterfs_apply_result.rc | default(0) != 0 and not ansible_check_mode

- name: Rebuild lost bricks
  ansible.builtin.command:
    cmd: "{{ __glusterfs_with_umask }} {{ __glusterfs_command }} restore"
  register: __glusterfs_restore_result
  throttle: 1 # one node at a time, because a rebuild needs the other bricks
  changed_when: __glusterfs_restore_result.stdout | default('') | length > 0 # the program prints what it changed
