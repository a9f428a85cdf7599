---
- name: Break haproxy by hand, then try invalid variables
  hosts: haproxy
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: haproxy
    drift_files: [/etc/haproxy]
    drift_works: systemctl is-active haproxy && {{ drift_get }} http://127.0.0.1/healthz
    config: /etc/haproxy/haproxy.cfg
  tasks:
    - name: Repair a stopped load balancer with an invalid configuration
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "echo 'frontend {' > {{ config }}; systemctl restart haproxy"

    - name: Repair a load balancer that runs with another configuration
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "sed -i 's/:80$/:8080/' {{ config }} && systemctl reload haproxy"

    - name: Refuse a frontend without a backend
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        haproxy_frontends: [{name: turns, mode: http, binds: ['*:80'], backend: nowhere}]
