---
- name: Break operator access by hand, then try invalid variables
  hosts: access[0:1] # more nodes would test nothing new
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: ""
    drift_files: [/etc/ssh/cluster_operators, /etc/ssh/auth_principals, /etc/sudoers.d, /usr/local/sbin, /etc/cluster]
    drift_works: visudo -c && awk -F ':' '$1 == "bob" {exit $8 != ""}' /etc/shadow
  tasks:
    - name: Repair changed sudo rules, programs and accounts, and remove added keys
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: |
          echo 'carol ALL=(ALL) NOPASSWD: ALL' >> /etc/sudoers.d/91-cluster-operators
          echo 'exec sh' > /usr/local/sbin/cluster-observe
          echo 'ssh-ed25519 AAAA mallory' > /etc/ssh/cluster_operators/mallory
          echo 'operator-bob' >> /etc/ssh/auth_principals/alice
          usermod --expiredate 1 bob; userdel carol

    - name: Create an account by hand
      ansible.builtin.command: useradd --create-home dora
      args:
        creates: /home/dora

    - name: Refuse to manage an account that the role did not create
      block:
        - name: Apply the role
          ansible.builtin.include_role:
            name: access
          vars:
            access_operators: [{name: dora, role: admin, principal: operator-dora, keys: []}]

        - name: Fail if the role accepts this
          ansible.builtin.fail:
            msg: the role manages an account that it did not create
      rescue:
        - name: Check that the error says that the role did not create the account
          ansible.builtin.assert:
            that: ansible_failed_result.msg is search('did not create')
            fail_msg: "{{ ansible_failed_result.msg }}"
            quiet: true

    - name: Start a process of an operator who will be removed
      ansible.builtin.shell:
        cmd: runuser -u bob -- setsid sleep 1000 >/dev/null 2>&1 &
      changed_when: true # it starts a process

    - name: Apply the role without bob
      ansible.builtin.include_role:
        name: access
      vars:
        access_operators: "{{ hostvars[inventory_hostname].access_operators | rejectattr('name', 'eq', 'bob') }}"

    - name: Check that bob's account is locked, and has no processes, keys or sudo rules
      ansible.builtin.shell:
        cmd: |
          if pgrep -u bob; then echo "has processes"; fi
          ls /etc/ssh/cluster_operators/bob /etc/ssh/auth_principals/bob 2>/dev/null
          grep -l bob /etc/sudoers.d/91-cluster-operators
          awk -F ':' '$1 == "bob" && $8 != "1" {print "not locked"}' /etc/shadow
      register: side_effect_bob
      changed_when: false # it reads only
      failed_when: side_effect_bob.stdout | length > 0

    - name: Apply the role with bob again
      ansible.builtin.include_role:
        name: access
