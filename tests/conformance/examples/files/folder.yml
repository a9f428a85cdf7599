---
- name: Prepare the share
  hosts: n2
  gather_facts: false
  become: true
  tasks:
    - name: Create the directory that is backed up
      ansible.builtin.file:
        path: /srv/uploads/shop
        state: directory
        mode: "0755"
