---
- name: Remove what was installed
  hosts: all
  gather_facts: false
  become: true
  tasks:
    - name: Undo all changes that are recorded on the node, while the other nodes keep running
      cluster.core.undo:
        restart_previous: false
