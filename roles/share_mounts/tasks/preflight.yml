---
- name: Check the mount points
  ansible.builtin.command:
    argv: [python3, "-", "{{ __share_mounts_paths | to_json }}"]
    stdin: "{{ lookup('cluster.core.program', 'share_mounts.mount_points') }}"
  register: __share_mounts_points
  check_mode: false
  changed_when: false # the command only reads

- name: Stop if a share cannot be mounted
  ansible.builtin.fail:
    msg: >-
      {{ (__share_mounts_points.stdout | from_json).problems | join('; ') }}. Then apply this role again
  when: (__share_mounts_points.stdout | from_json).problems | length > 0
