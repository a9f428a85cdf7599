---
- name: Install the clients
  cluster.core.packages:
    name: >-
      {{ lookup('cluster.core.platform', 'packages',
                *(__share_mounts_clients | map('extract', {'glusterfs': 'share_mounts', 'ceph': 'ceph', 'fuse.ceph': 'ceph/fuse'}))) }}
