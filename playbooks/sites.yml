---
- name: Connect the sites of databases
  hosts: sites
  gather_facts: false
  become: true
  roles:
    - role: sites
