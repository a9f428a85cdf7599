---
- name: Install the NFS server
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'nfs_ganesha') }}"
