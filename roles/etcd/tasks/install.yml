---
- name: Install etcd
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'etcd') }}"
