---
- name: Break a primary and its replicas by hand, then try invalid variables
  hosts: replication
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: mysql
    drift_files: [/etc/mysql/mysql.conf.d, /etc/systemd/system/mysql.service.d, /usr/local/lib/cluster]
    drift_works: >-
      systemctl is-active mysql && python3 /usr/local/lib/cluster/replication healthy &&
      mysql -BNe 'SELECT @@read_only' | grep -qx "$([ "$(hostname)" = db1 ] && echo 0 || echo 1)"
    config: /etc/mysql/mysql.conf.d/zz-cluster.cnf
    drill: "{{ lookup('ansible.builtin.env', 'CLUSTER_DRILL') == '1' }}" # set by `make drill-roles`
  tasks:
    - name: Repair a replica with an invalid configuration, and restore one that lost its data
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          case $(hostname) in
          db2) echo 'nonsense = 1' >> {{ config }}; systemctl stop mysql;;
          db3) systemctl stop mysql; find /var/lib/mysql -mindepth 1 -delete;;
          esac

    - name: Restore replicas that lost their data while the primary's commits wait for a replica
      when: drill
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          if [ "$(hostname)" = db1 ]; then sleep 5; timeout 2 mysql -e 'CREATE SCHEMA waits_for_a_replica';
          else systemctl stop mysql; find /var/lib/mysql -mindepth 1 -delete; fi

    - name: Restart a primary that was killed
      when: drill
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          [ "$(hostname)" != db1 ] || { systemctl kill --signal=KILL mysql; systemctl stop mysql; }

    - name: Revoke excess rights and restore the delay of a replica, without a restart
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          case $(hostname) in
          db1) mysql -e 'GRANT DROP ON shop.* TO reader; ALTER USER writer REQUIRE NONE;
          GRANT ALL ON *.* TO cluster_replication; ALTER USER cluster_replication IDENTIFIED BY "another"';;
          db3) mysql -e 'STOP REPLICA SQL_THREAD; CHANGE REPLICATION SOURCE TO SOURCE_DELAY = 0; START REPLICA';;
          esac; systemctl show -p InvocationID mysql >/run/before
        drift_works: >-
          systemctl show -p InvocationID mysql | cmp - /run/before &&
          python3 /usr/local/lib/cluster/replication look | grep '"stale_delay": true' | wc -l | grep -x 0 &&
          ! mysql -BNe 'SHOW GRANTS FOR reader' | grep -w DROP && mysql -BNe 'SHOW CREATE USER writer' | grep -w SSL &&
          ! mysql -BNe 'SHOW GRANTS FOR cluster_replication' | grep -w DROP &&
          python3 /usr/local/lib/cluster/replication healthy

    - name: Check that a delayed replica receives a change at once and applies it on request
      when: drill
      ansible.builtin.include_tasks: ../shared/tasks/late.yml

    - name: Refuse an unknown setting
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        replication_settings: {max_conections: 10}
