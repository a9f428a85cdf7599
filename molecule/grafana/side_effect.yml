---
- name: Break Grafana by hand, then try invalid variables
  hosts: grafana
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: grafana-server
    drift_files: [/etc/grafana, /etc/systemd/system/grafana-server.service.d]
    drift_works: >-
      python3 -c 'import base64, ssl, urllib.request as u; r = u.Request("https://{{ grafana_address }}:3000/api/user");
      known = base64.b64encode(b"admin:" + open("/etc/grafana/admin_password", "rb").read().strip()).decode();
      r.add_header("Authorization", "Basic " + known);
      u.urlopen(r, timeout=3, context=ssl.create_default_context(cafile="/etc/cluster/certificates/ca.pem"))'
  tasks:
    - name: Fetch the key of the repository
      ansible.builtin.fetch:
        src: /srv/key.asc
        dest: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/key.asc"
        flat: true

    - name: Repair a Grafana that allows anonymous access and has lost a dashboard
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          sed -i 's/^enabled = false/enabled = true/' /etc/grafana/grafana.ini; rm /etc/grafana/dashboards/overview.json;
          systemctl restart grafana-server

    - name: Repair the password of the administrator
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          echo by-hand-by-hand | runuser -u grafana -- /usr/share/grafana/bin/grafana cli --config /etc/grafana/grafana.ini
          admin reset-admin-password --password-from-stdin

    - name: Repair a Grafana with an invalid data source
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "echo '{' > /etc/grafana/provisioning/datasources/cluster.yaml; systemctl restart grafana-server"

    - name: Refuse a repository that does not answer
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        drift_words: cluster-nowhere.sources was not replaced
        grafana_repository:
          name: nowhere
          uri: http://127.0.0.1:9
          suite: ./
          components: []
          key: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/key.asc"
          origin: 127.0.0.1
          packages: [grafana]
          priority: 990
