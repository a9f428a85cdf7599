---
- name: Install haproxy
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'haproxy') }}"
  register: __haproxy_packages_result
