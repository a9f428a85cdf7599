---
- name: Undo the hardening by hand and set wrong variables
  hosts: hardening[0] # the role treats all nodes alike
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: apt-daily-upgrade.timer
    drift_files:
      - /etc/sysctl.d
      - /etc/modprobe.d
      - /etc/security/limits.d
      - /etc/profile.d
      - /etc/apt/apt.conf.d
      - /etc/login.defs
      - /etc/pam.d
      - /etc/issue
      - /etc/systemd/system/apt-daily-upgrade.timer.d
    drift_works: >-
      systemctl is-active apt-daily-upgrade.timer &&
      [ "$(cat /proc/sys/net/ipv4/conf/all/accept_redirects)" = 0 ] && [ "$(stat -c %a /etc/sudoers.d)" = 750 ]
  tasks:
    - name: Repair a kernel that accepts ICMP redirects, the schedule of updates, and weakened policies for passwords and su
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          echo 1 > /proc/sys/net/ipv4/conf/all/accept_redirects; chmod 755 /etc/sudoers.d;
          rm -r /etc/systemd/system/apt-daily-upgrade.timer.d; systemctl stop apt-daily-upgrade.timer;
          sed -i 's/^UMASK.*/UMASK 000/' /etc/login.defs;
          sed -i 's/^auth\(.*pam_wheel.so\) use_uid.*/# auth\1/' /etc/pam.d/su

    - name: Refuse an invalid time
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        hardening_updates: {enabled: true, start: "25:99", minutes: 60, reboot: false}
