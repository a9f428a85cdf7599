---
# Each play's name must start with "Set up databases". `cluster` uses this prefix to tell which stage of `cluster up` is running.
- name: Set up databases (stop the servers on spare nodes)
  hosts: "{{ 'cluster_role_spare' if 'cluster_role_spare' in groups else 'spare' }}"
  gather_facts: false
  become: true
  roles:
    - role: spare

- name: Set up databases with Galera
  hosts: "{{ 'cluster_role_galera' if 'cluster_role_galera' in groups else 'galera' }}"
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: galera

- name: Set up databases (Galera arbiters)
  hosts: "{{ 'cluster_role_garbd' if 'cluster_role_garbd' in groups else 'garbd' }}"
  gather_facts: true
  become: true
  roles:
    - role: garbd

- name: Set up databases with MySQL group replication
  hosts: group_replication
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: group_replication

- name: Set up databases with a primary and replicas
  hosts: "{{ 'cluster_role_replication' if 'cluster_role_replication' in groups else 'replication' }}"
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: replication

- name: Set up databases (health checks)
  hosts: "{{ 'cluster_role_doorbell' if 'cluster_role_doorbell' in groups else 'doorbell' }}"
  gather_facts: true
  become: true
  roles:
    - role: doorbell
