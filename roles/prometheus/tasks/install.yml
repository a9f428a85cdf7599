---
- name: Install Prometheus
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'prometheus') }}"
