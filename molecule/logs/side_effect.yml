---
- name: Break log collection by hand, then try invalid variables
  hosts: logs
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml, ../logs/vars/endpoints.yml]
  vars:
    drift_unit: cluster-log-sender
    drift_files: [/etc/cluster/logs, /etc/logrotate.d, /etc/cluster/certificates, /usr/local/lib/cluster]
    drift_works: systemctl is-active cluster-log-sender {{ 'cluster-log-receiver cluster-log-shipper' if logs_receives else '' }}
    sender: /etc/cluster/logs/sender.conf
    receiver: /etc/cluster/logs/receiver.conf
  tasks:
    - name: Repair a stopped sender with an invalid configuration, and a receiver that accepts logs from any certificate
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          echo 'nonsense(' > {{ sender }}; systemctl stop cluster-log-sender;
          test ! -e {{ receiver }} ||
          { sed -i 's/tls.authMode="name"/tls.authMode="certvalid"/' {{ receiver }}; systemctl restart cluster-log-receiver;
          echo '{}' >/etc/cluster/logs/shipping/settings.json; systemctl restart cluster-log-shipper; }

    - name: Refuse an invalid size
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        logs_queue_size: a lot"

    - name: Refuse an invalid certificate authority
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        logs_ship: [{name: search, kind: elasticsearch, url: "https://{{ endpoint_address }}:9200", ca: /etc/hostname}]
      when: logs_receives

    - name: Check that endpoints get every line after failures
      ansible.builtin.include_tasks: ../logs/tasks/shipping.yml
