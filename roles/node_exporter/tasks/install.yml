---
- name: Install node_exporter
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'node_exporter') }}"
