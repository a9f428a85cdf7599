---
- name: Install nginx
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'nginx') }}"
  register: __nginx_packages_result
