---
- name: Remove what was installed
  hosts: all
  gather_facts: false
  become: true
  tasks:
    - name: Undo all changes that are recorded on the node
      cluster.core.undo:
