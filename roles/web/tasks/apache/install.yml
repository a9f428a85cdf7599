---
- name: Install apache
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'web/apache') }}"
