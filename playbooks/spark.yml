---
- name: Set up Spark
  hosts: "{{ 'cluster_role_spark' if 'cluster_role_spark' in groups else 'spark' }}"
  gather_facts: true
  become: true
  roles:
    - role: spark
