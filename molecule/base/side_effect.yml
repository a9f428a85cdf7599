---
- name: Break a node by hand, then try invalid variables
  hosts: base[0] # the role treats all nodes alike
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: ""
    drift_files: [/etc/hostname, /etc/hosts, /etc/default/locale, /etc/timezone, /etc/sysctl.d, /etc/sudoers.d]
    drift_works: >-
      test "$(hostname)" = {{ base_hostname }} &&
      test "$(cat /proc/sys/net/ipv4/ip_nonlocal_bind)" = 1 &&
      test "$(readlink -f /etc/localtime)" = /usr/share/zoneinfo/Europe/Berlin &&
      visudo -c && sudo -l -U admin | grep -q NOPASSWD && id -Gn admin | grep -qw sudo
  tasks:
    - name: Repair a node with a wrong name, wrong kernel settings and an invalid sudo rule
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          hostname stranger; echo stranger > /etc/hostname; sed -i '/BEGIN cluster/,$d; 1i 10.1.1.1 {{ base_hostname }}' /etc/hosts;
          sysctl -w net.ipv4.ip_nonlocal_bind=0; rm /etc/sysctl.d/90-cluster.conf;
          echo 'nonsense =' > /etc/sudoers.d/90-cluster; gpasswd --delete admin sudo

    - name: Create an account whose name sudo rejects
      ansible.builtin.command:
        argv: [useradd, --badname, --create-home, --groups, sudo, odd=name]
      changed_when: true # it creates the account

    - name: Refuse this account as the administrator
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        base_admin_user: odd=name
