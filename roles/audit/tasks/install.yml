---
- name: Install rsyslog, and auditd if the node has its own kernel
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'audit', *([] if __audit_in_container else ['audit/kernel'])) }}"
