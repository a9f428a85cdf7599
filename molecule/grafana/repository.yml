---
- name: Provide a Grafana package
  hosts: grafana
  gather_facts: true
  become: true
  tasks:
    - name: Refuse to install Grafana without a repository
      block:
        - name: Apply the role
          ansible.builtin.include_role:
            name: grafana

        - name: Fail if the role accepts this
          ansible.builtin.fail:
            msg: the role accepted a missing package
      rescue:
        - name: Check that the error names the package and the next step
          ansible.builtin.assert:
            that: ansible_failed_result.msg is search(expected)
            fail_msg: "{{ ansible_failed_result.msg }}"
            quiet: true
          vars:
            expected: the package grafana is not available.*Name a repository that provides it in `monitoring.grafana.repository`

    - name: Copy the stand-in for Grafana
      ansible.builtin.copy:
        src: stand_in.py
        dest: /root/grafana
        mode: "0755"

    - name: Build a package and a repository
      ansible.builtin.command:
        cmd: bash -s
        stdin: "{{ lookup('ansible.builtin.file', 'package.sh') }}"
      changed_when: true # the repository is new

    - name: Add the repository as a package source
      ansible.builtin.copy:
        content: "deb [signed-by=/srv/key.asc] file:/srv/packages ./\n"
        dest: /etc/apt/sources.list.d/own.list
        mode: "0644"

    - name: Update the package index
      ansible.builtin.apt:
        update_cache: true
