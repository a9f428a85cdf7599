---
- name: Break a primary and its replicas by hand, then try invalid variables
  hosts: replication
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: mariadb
    drift_files: [/etc/mysql/mariadb.conf.d, /etc/systemd/system/mariadb.service.d, /usr/local/lib/cluster]
    drift_works: >-
      systemctl is-active mariadb && python3 /usr/local/lib/cluster/replication healthy &&
      mariadb -BNe 'SELECT @@read_only' | grep -qx "$([ "$(hostname)" = db1 ] && echo 0 || echo 1)"
    config: /etc/mysql/mariadb.conf.d/90-cluster.cnf
    drill: "{{ lookup('ansible.builtin.env', 'CLUSTER_DRILL') == '1' }}" # set by `make drill-roles`
  tasks:
    - name: Repair a replica with an invalid configuration, and restore one that lost its data
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          case $(hostname) in
          db2) echo 'nonsense = 1' >> {{ config }}; systemctl stop mariadb;;
          db3) systemctl stop mariadb; rm -rf /var/lib/mysql/*;;
          esac

    - name: Restore replicas that lost their data while the primary's commits wait for a replica
      when: drill
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          if [ "$(hostname)" = db1 ]; then sleep 5; timeout 2 mariadb -e 'CREATE SCHEMA waits_for_a_replica';
          else systemctl stop mariadb; rm -rf /var/lib/mysql/*; fi

    - name: Restart a primary that was killed
      when: drill
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          [ "$(hostname)" != db1 ] || { systemctl kill --signal=KILL mariadb; systemctl stop mariadb; }

    - name: Revoke excess rights and restore the delay of a replica, without a restart
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          case $(hostname) in
          db1) mariadb -e 'GRANT DROP ON shop.* TO reader; ALTER USER writer REQUIRE NONE;
          GRANT SELECT ON tenant_1.* TO writer;
          GRANT ALL ON *.* TO cluster_replication';;
          db3) mariadb -e 'STOP SLAVE; CHANGE MASTER TO master_delay = 0; START SLAVE';;
          esac; systemctl show -p InvocationID mariadb >/run/before
        drift_works: >-
          systemctl show -p InvocationID mariadb | cmp - /run/before &&
          python3 /usr/local/lib/cluster/replication look | grep '"stale_delay": true' | wc -l | grep -x 0 &&
          ! mariadb -BNe 'SHOW GRANTS FOR reader' | grep -w DROP &&
          ! mariadb -BNe 'SHOW GRANTS FOR writer' | grep tenant &&
          mariadb -BNe 'SHOW CREATE USER writer' | grep -w SSL &&
          test "$(mariadb -BNe "SELECT @@GLOBAL.time_zone, CONVERT_TZ('2026-07-01 12:00', 'UTC', 'Europe/Athens')")" =
          "$(printf 'Europe/Athens\t2026-07-01 15:00:00')"

    - name: Check that a delayed replica receives a change at once and applies it on request
      when: drill
      ansible.builtin.include_tasks: ../shared/tasks/late.yml

    - name: Keep the old settings on all nodes if the first server does not start with new ones
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        replication_settings: {innodb_page_size: 8K}
        # Do not compare the state of the service, because the first node is expected to restart its server.
        drift_show_service: "true"
        drift_words: innodb_page_size start-up parameter is 8192|because they failed on db

    - name: Refuse an unknown setting
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        replication_settings: {max_conections: 10}

- name: Turn a former database node into a spare
  hosts: spare
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: mariadb
    drift_files: [/etc/systemd/system/mariadb.service]
    drift_works: "! systemctl -q is-active mariadb && ! systemctl -q is-enabled mariadb"
    program: /usr/local/lib/cluster/replication/__main__.py
    primary_state: '{"running": true, "blank": false, "follows": "", "read_only": false, "master": true}'
  tasks:
    - name: Install a stand-in for a database server that takes writes
      ansible.builtin.shell:
        cmd: |
          mkdir -p "$(dirname {{ program }})"
          printf "print('%s')\n" '{{ primary_state }}' >{{ program }}
          printf '[Service]\nExecStart=/bin/sleep inf\n[Install]\nWantedBy=multi-user.target\n' \
            >/etc/systemd/system/mariadb.service
          systemctl daemon-reload
          systemctl enable --now mariadb
      changed_when: true # it installs the program

    - name: Refuse to stop a server that takes writes
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        drift_role: spare
        drift_words: non-zero return code

    - name: Stop a replica
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_role: spare
        drift_break: >-
          sed -i 's/"follows". ""/"follows": "db1"/' {{ program }}
