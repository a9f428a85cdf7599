---
- name: Install the clients
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', *(__share_mounts_clients | map('extract', __share_mounts_packages))) }}"
