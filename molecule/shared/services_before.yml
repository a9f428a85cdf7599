---
- name: Record the running services
  hosts: all
  gather_facts: false
  become: true
  tasks:
    - name: Record the last start and reload of each running service
      ansible.builtin.shell:
        executable: /bin/bash
        cmd: |
          set -o pipefail
          # The list omits services that start and end by themselves
          systemctl list-units --type=service --state=running --plain --no-legend |
          awk '$1 !~ /^(systemd-|user@|dbus|cluster-backup.*@)|getty/ {print $1}' |
          xargs systemctl show -p Id,InvocationID,StateChangeTimestampMonotonic >/run/services
      changed_when: false # it changes no service
