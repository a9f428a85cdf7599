---
- name: Break certificates by hand, then try invalid variables
  hosts: certificates
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: ''
    # The test expects each file in drift_files to have its old content after the repair. A repair issues new
    # certificates, so the certificate files cannot be listed here. /etc/hostname is only a placeholder.
    drift_files: [/etc/hostname]
    drift_works: >-
      python3 -c 'import pathlib, sys; sys.exit(not pathlib.Path("/etc/cluster/certificates/audit/key.pem").exists())' &&
      [ "$(stat -c %a /etc/cluster/certificates/audit/key.pem)" = 600 ]
  tasks:
    - name: Repair a missing key, a key that other accounts can read, and an invalid certificate, each on one node
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: cd /etc/cluster/certificates/audit && {{ damages[ansible_play_hosts_all.index(inventory_hostname)] }}
        damages: [rm key.pem, chmod 644 key.pem, echo nonsense > cert.pem]

    - name: Refuse a group that does not exist
      block:
        - name: Apply the role
          ansible.builtin.include_role:
            name: certificates
          vars:
            certificates_wanted: [{name: audit, names: ["{{ inventory_hostname }}"], usage: both, group: nobody-there}]

        - name: Fail if the role accepts this
          ansible.builtin.fail:
            msg: the role accepted a group that does not exist
      rescue:
        - name: Check that the error names the missing group
          ansible.builtin.assert:
            that: ansible_failed_result.msg is search('group nobody-there does not exist')
            fail_msg: "{{ ansible_failed_result.msg }}"
            quiet: true
