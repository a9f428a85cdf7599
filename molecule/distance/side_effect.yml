---
- name: Break the delay by hand, then try invalid variables
  hosts: distance
  gather_facts: false
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: cluster-distance
    drift_files: [/etc/cluster/distance.rules, /etc/systemd/system/cluster-distance.service]
    drift_works: systemctl is-active cluster-distance && iptables -t raw -S | grep -q NFQUEUE
  tasks:
    - name: Repair a stopped service with invalid rules
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: systemctl stop cluster-distance; echo nonsense > /etc/cluster/distance.rules

    - name: Refuse an invalid address
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        distance_remote_addresses: [10.0.0.1 and more]
