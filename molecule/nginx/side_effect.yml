---
- name: Break nginx by hand, then try invalid variables
  hosts: nginx
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: nginx
    drift_files: [/etc/nginx, /etc/systemd/system/nginx.service.d]
    drift_works: systemctl is-active nginx && {{ drift_get }} http://127.0.0.1/healthz
    config: /etc/nginx/nginx.conf
  tasks:
    - name: Repair a stopped load balancer with an invalid configuration
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "echo 'http {' > {{ config }}; systemctl stop nginx"

    - name: Repair a load balancer that runs with another configuration
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "sed -i 's/:80;/:8080;/' {{ config }} && systemctl reload nginx"

    - name: Refuse an invalid port
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        nginx_frontends: [{name: turns, mode: http, binds: ['*:99999'], backend: turns}]
