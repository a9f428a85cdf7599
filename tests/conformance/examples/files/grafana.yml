---
# Debian has no package of Grafana, so the tests build one with a stand-in.
- name: Provide a Grafana package
  hosts: grafana
  gather_facts: false
  become: true
  tasks:
    - name: Copy the stand-in for Grafana
      ansible.builtin.copy:
        src: stand_in.py
        dest: /root/grafana
        mode: "0755"

    - name: Build a package and a repository
      ansible.builtin.command:
        cmd: bash -s
        stdin: "{{ lookup('ansible.builtin.file', 'package.sh') }}"
        creates: /srv/key.asc

    - name: Add the repository as a package source
      ansible.builtin.apt_repository:
        repo: deb [signed-by=/srv/key.asc] file:/srv/packages ./
