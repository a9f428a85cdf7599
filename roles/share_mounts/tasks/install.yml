---
- name: Install the GlusterFS client
  cluster.core.packages:
    name: "{{ __share_mounts_packages }}"
