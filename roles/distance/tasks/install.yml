---
- name: Install iptables
  cluster.core.packages:
    name: "{{ __distance_packages }}"
