---
- name: Connect the sites of databases and shares
  hosts: sites
  gather_facts: false
  become: true
  roles:
    - role: sites
