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

    - name: Kill the doorbell as soon as it starts, more often than systemd's default limit allows
      ansible.builtin.shell: |
        for _ in $(seq 8); do
          timeout 30 sh -c 'until systemctl -q is-active cluster-doorbell; do sleep 0.05; done' || exit
          systemctl kill --signal=KILL cluster-doorbell
          sleep 0.5
        done
      changed_when: true

    - name: Check that the doorbell answers again by itself
      ansible.builtin.command: "{{ drift_works }}"
      register: answer
      until: answer.rc == 0
      retries: 30
      delay: 1
      changed_when: false
