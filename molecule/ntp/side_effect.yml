---
- name: Break chrony by hand, then try invalid variables
  hosts: ntp
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: chrony
    drift_files: [/etc/chrony, /etc/default/chrony, /etc/systemd/system/chrony.service.d]
    drift_works: systemctl is-active chrony && chronyc -n sources | grep -q '10.89'
    config: /etc/chrony/chrony.conf
  tasks:
    - name: Repair a stopped chrony with an invalid configuration, and one that runs with another configuration
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "{{ stopped if drift_on_first else other }}"
        stopped: "echo 'nonsense' > {{ config }}; systemctl restart chrony"
        other: "sed -Ei '/^(server|peer) /d' {{ config }} && systemctl restart chrony"

    - name: Refuse an invalid address
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        ntp_servers: [{name: nowhere, address: 10.0.0.1 and more}]
        ntp_peers: [{name: nowhere, address: 10.0.0.1 and more}]
