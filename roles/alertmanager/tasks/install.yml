---
- name: Install Alertmanager
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'alertmanager') }}"
