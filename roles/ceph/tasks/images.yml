---
- name: Format new images, on one node at a time
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'ceph.images') }}"
    arguments: [format, "{{ ceph_node }}", "{{ ceph_images | to_json }}"]
    output_as_report: true
  throttle: 1
  when: not ansible_check_mode

- name: Map the images that this node mounts
  cluster.core.service_config:
    service: "{{ item.provider }}"
    enabled: false # its mount starts it
  loop: "{{ __ceph_mounted }}"
  loop_control:
    label: "{{ item.name }}"

- name: Mount the images
  ansible.builtin.include_role:
    name: mounts
  vars:
    mounts_filesystems: "{{ __ceph_mounted | map('dict2items') | map('rejectattr', 'key', 'eq', 'name') | map('items2dict') }}"
  when: __ceph_mounted | length > 0

- name: Enlarge the file systems of images that have grown
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'ceph.images') }}"
    arguments: "{{ ['grow', ceph_node, ceph_images | to_json] + (['--check'] if ansible_check_mode else []) }}"
    output_as_report: true
