---
- name: Run coordination services with etcd
  hosts: etcd
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: etcd

- name: Run coordination services with ZooKeeper
  hosts: zookeeper
  gather_facts: true
  become: true
  any_errors_fatal: false
  roles:
    - role: zookeeper
