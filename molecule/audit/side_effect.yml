---
- name: Break the audit trail by hand, then try invalid variables
  hosts: audit
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: rsyslog
    drift_files: [/etc/rsyslog.d, /etc/rsyslog.conf, /etc/logrotate.d, /etc/cluster/certificates]
    drift_works: systemctl is-active rsyslog
    config: /etc/rsyslog.d/20-cluster-audit.conf
  tasks:
    - name: Repair a stopped service with an invalid configuration, and a collector that accepts any certificate
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "{{ stopped if drift_on_first else careless }}"
        stopped: "echo 'nonsense(' > {{ config }}; systemctl stop syslog.socket rsyslog"
        careless: "sed -i 's/tls.authMode=\"name\"/tls.authMode=\"certvalid\"/' {{ config }} && systemctl restart rsyslog"

    - name: Refuse an invalid size
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        audit_spool_size: a lot"
