---
- name: Set up monitoring of nodes
  hosts: node_exporter
  gather_facts: true
  become: true
  roles:
    - role: node_exporter

- name: Set up monitoring of databases
  hosts: mysqld_exporter
  gather_facts: true
  become: true
  roles:
    - role: mysqld_exporter

- name: Set up monitoring of services as clients see them
  hosts: blackbox_exporter
  gather_facts: true
  become: true
  roles:
    - role: blackbox_exporter

- name: Set up monitoring with Alertmanager (notifications)
  hosts: "{{ 'cluster_role_alertmanager' if 'cluster_role_alertmanager' in groups else 'alertmanager' }}"
  gather_facts: true
  become: true
  roles:
    - role: alertmanager

- name: Set up monitoring with Prometheus (metrics and alerts)
  hosts: "{{ 'cluster_role_prometheus' if 'cluster_role_prometheus' in groups else 'prometheus' }}"
  gather_facts: true
  become: true
  roles:
    - role: prometheus
