---
- name: Break Prometheus by hand, then try invalid variables
  hosts: prometheus
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: prometheus
    drift_files: [/etc/default/prometheus, /etc/prometheus]
    drift_works: systemctl is-active prometheus
  tasks:
    - name: Repair a Prometheus whose rules were changed by hand
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "echo 'groups: []' > /etc/prometheus/cluster-rules.yml; systemctl reload prometheus"

    - name: Repair a Prometheus with an invalid configuration
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "echo 'scrape_configs: {' > /etc/prometheus/prometheus.yml; systemctl restart prometheus"

    - name: Refuse a rule with an invalid expression
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        prometheus_groups: [{name: wrong, rules: [{alert: Wrong, expr: "up =="}]}]

    - name: Refuse an invalid template of the status page
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        prometheus_page: "[[ range query `up` ]]"

- name: Break the blackbox exporter by hand, then try invalid variables
  hosts: blackbox_exporter
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: prometheus-blackbox-exporter
    drift_files: [/etc/default/prometheus-blackbox-exporter, /etc/prometheus/blackbox.yml]
    drift_works: systemctl is-active prometheus-blackbox-exporter && ss -Hlnt | grep -q '127.0.0.1:9115'
  tasks:
    - name: Repair an exporter that listens on all addresses and has no modules
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_role: blackbox_exporter
        drift_break: >-
          sed -i 's/127.0.0.1//' /etc/default/prometheus-blackbox-exporter; echo 'modules: {}' > /etc/prometheus/blackbox.yml;
          systemctl restart prometheus-blackbox-exporter

    - name: Refuse a module with an unknown setting
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        drift_role: blackbox_exporter
        blackbox_exporter_modules: {wrong: {prober: http, timeout: 5s, http: {no_such_setting: true}}}
