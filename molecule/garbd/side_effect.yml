---
- name: Break an arbiter by hand, then try invalid variables
  hosts: garbd
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: garb
    drift_files: [/etc/default/garb, /etc/systemd/system/garb.service.d]
    drift_works: systemctl is-active garb && ss -Hnt state established '( sport = :4567 or dport = :4567 )' | grep -q .
  tasks:
    - name: Repair a stopped arbiter that has the wrong group name
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: sed -i 's/GALERA_GROUP=.*/GALERA_GROUP=wrong/' /etc/default/garb; systemctl stop garb

    - name: Refuse an invalid name
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        garbd_name: half"quoted
