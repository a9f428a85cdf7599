---
- name: Break the database health check (doorbell) by hand
  hosts: doorbell
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: cluster-doorbell
    program: /usr/local/lib/cluster/database-doorbell
    drift_files: ["{{ program }}", /etc/systemd/system/cluster-doorbell.service]
    drift_works: "{{ drift_get }} http://{{ doorbell_address }}:{{ doorbell_port }}/read"
  tasks:
    - name: Repair a stopped doorbell whose program always answers 200
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: sed -i 's/503/200/' {{ program }}/cluster_node/doorbell/main.py; systemctl stop cluster-doorbell
