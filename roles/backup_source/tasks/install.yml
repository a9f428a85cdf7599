---
- name: Install the packages
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'backup_source/' ~ backup_source_engine) }}"
