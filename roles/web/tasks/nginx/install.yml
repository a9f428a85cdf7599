---
- name: Install nginx
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'web/nginx') }}"
  register: __web_packages_result
