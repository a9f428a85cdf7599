---
- name: Install ZooKeeper
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'zookeeper') }}"
