---
- name: Install rsyslog and logrotate
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'logs') }}"
