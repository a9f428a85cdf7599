---
- name: Set up Hadoop (Kerberos)
  hosts: "{{ 'cluster_role_kdc' if 'cluster_role_kdc' in groups else 'kdc' }}"
  gather_facts: true
  become: true
  any_errors_fatal: true
  roles:
    - role: kdc

- name: Set up Hadoop
  hosts: "{{ 'cluster_role_hadoop' if 'cluster_role_hadoop' in groups else 'hadoop' }}"
  gather_facts: true
  become: true
  any_errors_fatal: true # each server needs those before it
  roles:
    - role: hadoop
