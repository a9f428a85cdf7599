---
- name: Install the database client
  cluster.core.packages:
    name: "{{ __sites_packages }}"
