---
- name: Break the settings of applications by hand
  hosts: application_settings
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_files: [/etc/cluster/applications]
    drift_works: runuser -u shop -- sh -c '. {{ drift_files[0] }}/shop/settings.env && test -n "$SECRET_SESSION_KEY"'
  tasks:
    - name: Run a unit that records each of its starts
      ansible.builtin.command:
        argv: [systemd-run, --unit=shop-worker, sh, -c, echo >>/run/shop-worker.starts; exec sleep infinity]
      changed_when: true # it starts a unit

    - name: Repair changed settings, and remove those of an unknown application
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: cd {{ drift_files[0] }}; cp -a shop former; echo >shop/settings.env; chown root shop/*

    - name: Check that the unit was restarted once
      ansible.builtin.shell: test "$(wc -l </run/shop-worker.starts)" = 2 && systemctl stop shop-worker
      changed_when: true # it stops the unit

    - name: Check that playbooks get the values of the files
      ansible.builtin.shell:
        cmd: . {{ drift_files[0] }}/shop/settings.env && test "$(cat)" = "$SECRET_SESSION_KEY"
        stdin: "{{ cluster_applications.shop.secrets.session_key }}"
      changed_when: false # it only reads
