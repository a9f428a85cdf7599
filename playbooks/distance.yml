---
- name: Delay packets between sites
  hosts: distance
  gather_facts: false
  become: true
  roles:
    - distance
