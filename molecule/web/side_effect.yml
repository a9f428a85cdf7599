---
- name: Break web servers by hand, then try invalid variables
  hosts: web
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: "{{ {'nginx': 'nginx', 'apache': 'apache2'}[web_engine] }}"
    drift_files: ["/etc/{{ drift_unit }}", "/etc/systemd/system/{{ drift_unit }}.service.d", /srv/www]
    drift_works: systemctl is-active {{ drift_unit }} && {{ drift_get }} http://127.0.0.1/healthz
    config: /etc/{{ drift_unit }}/{{ drift_unit }}.conf
  tasks:
    - name: Repair a stopped web server that has an invalid configuration and a missing page
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "echo 'http {' > {{ config }}; rm /srv/www/pages-*/index.html; systemctl stop {{ drift_unit }}"

    - name: Repair a web server that runs with another configuration
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          sed -Ei 's/(listen|Listen|VirtualHost \*:) ?80([;>]|$)/\1 8088\2/; s/: 8088/:8088/' {{ config }} &&
          systemctl reload {{ drift_unit }}

    - name: Refuse an invalid port
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        web_sites: [{name: bare, port: 99999, health_path: /healthz, site: '', upstream: ''}]
