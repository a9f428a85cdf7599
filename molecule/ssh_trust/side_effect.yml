---
- name: Break the SSH server by hand, then try invalid variables
  hosts: ssh_trust[0:1] # more nodes would test nothing new
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: ssh
    drift_files: [/etc/ssh]
    drift_works: sshd -T | grep -qx 'passwordauthentication no'
    config: /etc/ssh/sshd_config.d/00-cluster.conf
  tasks:
    - name: Repair a server that has invalid settings and no certificate authority, and one that accepts passwords
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: "{{ invalid if drift_on_first else other }}"
        invalid: "echo 'nonsense' > {{ config }}; rm /etc/ssh/cluster_user_authority.pub"
        other: "sed -i 's/^PasswordAuthentication no/PasswordAuthentication yes/' {{ config }} && systemctl reload ssh"

    - name: Refuse an invalid setting
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        ssh_trust_max_startups: many

    - name: Close the open connection
      ansible.builtin.meta: reset_connection

    - name: Open a new connection
      ansible.builtin.ping:
