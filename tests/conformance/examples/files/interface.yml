---
- name: Give the machines another network card
  hosts: all
  gather_facts: false
  become: true
  tasks:
    - name: Add a pair of virtual interfaces
      ansible.builtin.shell:
        cmd: ip link add eno1 type veth peer name switch1 && ip link set switch1 up
        creates: /sys/class/net/eno1
