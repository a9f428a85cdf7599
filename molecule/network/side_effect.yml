---
- name: Break interfaces by hand, then try invalid variables
  hosts: network
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: ""
    drift_files: [/etc/systemd/network, /etc/network]
    wrong: "{{ hostvars[inventory_hostname]['network_interfaces'][0] }}"
    storage: "{{ hostvars[inventory_hostname]['network_interfaces'][0]['addresses'][0] }}"
    drift_works: ip -4 address show eno1 | grep -qF '{{ storage }}' && ip link show eno1 | grep -q 'state UP'
  tasks:
    - name: Repair an interface that lost its address and whose file was edited
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          ip address del {{ storage }} dev eno1; echo Nonsense=1 >> /etc/systemd/network/05-cluster-eno1.network;
          touch /etc/systemd/network/05-cluster-gone.network

    - name: Repair a node where networkd is stopped and the address is missing
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: systemctl stop systemd-networkd.socket systemd-networkd; ip address flush dev eno1

    - name: Repair a missing route
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_works: ip -4 route | grep -q '198.51.100.0/24 via 10.89.110.9' || test {{ base_hostname }} = b
        drift_break: ip route del 198.51.100.0/24

    - name: Refuse an interface the node does not have
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        drift_words: The network was not changed. The interface eno9 does not exist
        network_interfaces: "{{ [wrong | combine({'name': 'eno9'})] }}"

    - name: Refuse to move the address of the SSH connection
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        drift_words: This control machine connects to 10.89.109.1[12] on eth0
        network_interfaces: "{{ [wrong | combine({'name': 'eth0'})] }}"

    - name: Restore the old interfaces if a new one gets no DHCP lease
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        drift_words: "the new interfaces do not work, so the previous ones were restored: eno1 "
        network_interfaces: "{{ [wrong | combine({'dhcp': true, 'addresses': []})] }}"

    - name: Check that the interface has its old address
      ansible.builtin.command:
        argv: [ip, -4, -oneline, address, show, dev, eno1, to, "{{ storage }}"]
      register: back
      changed_when: false # it reads only
      failed_when: back.stdout | length == 0
