---
- name: Install GlusterFS
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'glusterfs') }}"
