---
- name: Install blackbox_exporter
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'blackbox_exporter') }}"
