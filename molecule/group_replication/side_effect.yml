---
- name: Break a database group by hand, then try invalid variables
  hosts: group_replication
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: mysql
    drift_files: [/etc/mysql/mysql.conf.d, /etc/systemd/system/mysql.service.d, /usr/local/lib/cluster]
    works: >-
      systemctl is-active mysql && mysql -BNe "SELECT COUNT(*) FROM performance_schema.replication_group_members
      WHERE member_state = 'ONLINE'" | grep -qx 3
    drift_works: "{{ works }}"
    config: /etc/mysql/mysql.conf.d/zz-cluster.cnf
    primary: >-
      mysql -BNe "SELECT 1 FROM performance_schema.replication_group_members
      WHERE member_id = @@server_uuid AND member_role = 'PRIMARY'" | grep -qx 1
    drill: "{{ lookup('ansible.builtin.env', 'CLUSTER_DRILL') == '1' }}" # set by `make drill-roles`
  tasks:
    - name: Repair a stopped node with an invalid configuration, and an account with too many rights
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: |
          if {{ primary }}; then mysql -e 'GRANT DROP ON shop.* TO reader; ALTER USER writer REQUIRE NONE'; fi
          [ "$(hostname)" != db2 ] || { echo 'nonsense = 1' >> {{ config }}; systemctl stop mysql; }
        # The other members apply a change a moment after the primary. `BEFORE` makes a query wait for that change.
        drift_works: >-
          {{ works }} && mysql -e "SET group_replication_consistency = 'BEFORE'; SELECT COUNT(*) FROM mysql.user" &&
          ! mysql -BNe 'SHOW GRANTS FOR reader' | grep -w DROP &&
          mysql -BNe 'SHOW CREATE USER writer' | grep -w SSL

    - name: Restore a node that lost its data by cloning another member
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          [ "$(hostname)" != db3 ] || { systemctl stop mysql; find /var/lib/mysql -mindepth 1 -delete; }
        drift_works: >-
          mysql -BNe "SELECT 1 FROM performance_schema.replication_group_members
          WHERE member_id = @@server_uuid AND member_state = 'ONLINE'" | grep -qx 1 &&
          mysql -BNe 'SHOW SCHEMAS' | grep -qx stock_room &&
          { [ "$(hostname)" != db3 ] || test -d '/var/lib/mysql/#clone'; }

    - name: Recover from commits that wait for each other
      when: drill
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        # Test that a server with stuck commits leaves its group. `cluster drill` does not cover this case: with its
        # fault `commits-hang`, the server is unable to leave the group, and is killed instead. To simulate a stuck
        # commit, this test runs `SELECT SLEEP`, and makes the detection code treat the state `User sleep` as stuck.
        stuck: |
          import sys, time
          sys.path.insert(0, "/usr/local/lib/cluster/group-member")
          from cluster_node.group_replication import main, stuck_commits
          stuck_commits.WAITING, stuck_commits.LIMIT_SECONDS = "User sleep", 3
          commits = stuck_commits.StuckCommits()
          while not main.check([], "", commits).startswith("left"):
              time.sleep(1)
        drift_break: |
          if {{ primary }}; then
          mysql -e 'SELECT SLEEP(60)' &
          PYTHONDONTWRITEBYTECODE=1 timeout 30 python3 -c '{{ stuck }}' && touch /run/left-group
          fi

    - name: Check whether this server left its group
      when: drill
      ansible.builtin.command: ls /run/left-group
      register: left_group
      failed_when: false
      changed_when: false

    - name: Check that exactly one server left its group
      when: drill
      ansible.builtin.assert:
        that: ansible_play_hosts | map('extract', hostvars, 'left_group') | selectattr('rc', 'equalto', 0) | list | length == 1
        quiet: true
      run_once: true

    - name: Change a setting without a restart
      ansible.builtin.include_tasks: ../shared/tasks/settings.yml
      vars:
        group_replication_settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF", max_connections: 77}
        drift_restarted: false
        drift_works: mysql -BNe 'SELECT @@max_connections' | grep -qx 77

    - name: Restart for a setting that needs it, and ignore settings persisted by hand
      when: drill
      ansible.builtin.include_tasks: ../shared/tasks/settings.yml
      vars:
        group_replication_settings: {innodb_buffer_pool_size: 64M, performance_schema: "OFF", innodb_read_io_threads: 3}
        drift_restarted: true
        drift_break: mysql -e 'SET PERSIST max_connections = 55'
        drift_works: >-
          test "$(mysql -BNe 'SELECT CONCAT(@@max_connections, " ", @@innodb_read_io_threads)')" = '151 3' &&
          {{ works }}

    - name: Restore the settings of the scenario
      ansible.builtin.include_role:
        name: "{{ drift_role }}"

    - name: Refuse an unknown setting
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        group_replication_settings: {max_conections: 10}
