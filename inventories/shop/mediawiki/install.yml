---
- name: Install MediaWiki
  hosts: web
  tasks:
    - name: Install the package
      cluster.core.packages:
        name: [mediawiki]

    - name: Let MediaWiki store uploads on the share
      ansible.builtin.file:
        path: "{{ cluster_applications.wiki.shares.uploads.path }}"
        state: directory
        owner: www-data
        group: www-data
        mode: '0750'
      throttle: 1

    - name: Configure MediaWiki
      ansible.builtin.copy:
        src: LocalSettings.php
        dest: /etc/mediawiki/LocalSettings.php
        mode: '0644'

    - name: Create the tables
      ansible.builtin.command:
        argv: [runuser, -u, www-data, --, php]
        stdin: "{{ lookup('ansible.builtin.file', 'create-tables.php') }}"
      register: tables
      changed_when: tables.stdout | length > 0
      throttle: 1

    - name: Run MediaWiki's jobs
      ansible.builtin.systemd_service:
        name: mediawiki-jobrunner
        state: started
        enabled: true
      when: not ansible_check_mode # in a plan, the package may be missing
