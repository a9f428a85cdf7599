---
- name: Run coordination services with etcd
  hosts: "{{ 'cluster_role_etcd' if 'cluster_role_etcd' in groups else 'etcd' }}"
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: etcd

- name: Run coordination services with ZooKeeper
  hosts: "{{ 'cluster_role_zookeeper' if 'cluster_role_zookeeper' in groups else 'zookeeper' }}"
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: zookeeper
