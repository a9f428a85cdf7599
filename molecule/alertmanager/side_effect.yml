---
- name: Break Alertmanager by hand, then try invalid variables
  hosts: alertmanager
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: prometheus-alertmanager
    drift_files: [/etc/default/prometheus-alertmanager, /etc/prometheus]
    drift_works: systemctl is-active prometheus-alertmanager
    config: /etc/prometheus/alertmanager.yml
  tasks:
    - name: Repair an Alertmanager with an invalid configuration
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "echo 'route: {' > {{ config }}; systemctl restart prometheus-alertmanager"

    - name: Refuse an invalid URL of a receiver
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        alertmanager_receivers:
          - {name: chat, severities: [critical], repeat_seconds: 60, webhook: {url: "nowhere", url_secret: "", token: ""}}
