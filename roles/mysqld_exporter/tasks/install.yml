---
- name: Install mysqld_exporter
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'mysqld_exporter') }}"
