---
- name: Break the metrics by hand
  hosts: node_exporter[0] # the role treats all nodes alike
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: prometheus-node-exporter
    drift_files:
      - /etc/default/prometheus-node-exporter
      - /etc/prometheus/node-exporter-web.yml
      - /etc/cluster/metrics.json
      - /usr/local/lib/cluster/metrics
    drift_works: systemctl is-active prometheus-node-exporter cluster-metrics
  tasks:
    - name: Repair an exporter that requires no certificate, and a node without metrics of its services
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          sed -i 's/RequireAndVerifyClientCert/NoClientCert/' /etc/prometheus/node-exporter-web.yml;
          systemctl stop prometheus-node-exporter;
          sed -i 's/"seconds"/"minutes"/' /etc/cluster/metrics.json; systemctl stop cluster-metrics
