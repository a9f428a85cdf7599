---
- name: Prepare the nodes
  ansible.builtin.import_playbook: ../../playbooks/base.yml

- name: Set up certificates
  ansible.builtin.import_playbook: ../../playbooks/certificates.yml

- name: Set up mock servers that receive logs
  hosts: logs
  gather_facts: false
  become: true
  vars_files: [../logs/vars/endpoints.yml]
  tasks:
    - name: Copy the mock server
      ansible.builtin.copy:
        src: ../../tests/log_endpoints.py
        dest: "{{ endpoints }}/"
        mode: '0644'

    - name: Start the mock servers on one node, and trust their certificate on the others
      ansible.builtin.shell:
        executable: /bin/bash
        cmd: |
          set -euo pipefail
          if [ "$(hostname)" = {{ endpoint_node }} ]; then
            cd {{ endpoints }}
            printf 'Basic %s' "$(printf 'cluster:%s' '{{ search_password }}' | base64 -w0)" >password
            printf 'Bearer {{ loki_token }}' >token
            echo 'Basic eDp5' >other
            openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=c \
              -addext subjectAltName=IP:{{ endpoint_address }} -keyout stranger.key -out stranger.pem 2>/dev/null
            {{ endpoint_units }}
            search password
            loki {{ certificate }}/cert.pem {{ certificate }}/key.pem
          else
            cp /etc/cluster/certificates/ca.pem /usr/local/share/ca-certificates/cluster.crt
            update-ca-certificates >/dev/null
          fi
      changed_when: true # it starts the mock servers
