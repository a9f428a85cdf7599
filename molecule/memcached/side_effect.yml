---
- name: Break Memcached by hand, then try invalid variables
  hosts: memcached
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: memcached
    drift_files: [/etc/systemd/system/memcached.service.d]
    drift_works: systemctl is-active memcached
  tasks:
    - name: Repair a stopped server that has a wrong port
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "sed -i 's/--port=[0-9]*/--port=1/' {{ drift_files[0] }}/*; systemctl stop memcached"

    - name: Refuse a size that is not a number
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        memcached_memory_megabytes: a lot
        drift_words: memcached_memory_megabytes
