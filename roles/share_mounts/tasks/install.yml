---
- name: Install the GlusterFS client
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'share_mounts') }}"
