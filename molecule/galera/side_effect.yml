---
- name: Break a database group by hand, then try invalid variables
  hosts: galera
  gather_facts: true
  become: true
  vars_files: [../shared/vars/drift.yml]
  vars:
    drift_unit: mariadb
    drift_files: [/etc/mysql/mariadb.conf.d, /etc/systemd/system/mariadb.service.d, /usr/local/lib/cluster]
    works: >-
      systemctl is-active mariadb && mariadb -BNe "SHOW STATUS LIKE 'wsrep_cluster_size'" | grep -qw 3
    drift_works: "{{ works }}"
    config: /etc/mysql/mariadb.conf.d/90-cluster.cnf
  tasks:
    - name: Repair a stopped node with an invalid configuration, and an account with too many rights
      ansible.builtin.include_tasks: ../shared/tasks/repair.yml
      vars:
        drift_break: >-
          case $(hostname) in
          db1) mariadb -e 'GRANT DROP ON shop.* TO reader; ALTER USER writer REQUIRE NONE';;
          db2) echo 'nonsense = 1' >> {{ config }}; systemctl stop mariadb;;
          esac
        drift_works: >-
          {{ works }} && ! mariadb -BNe 'SHOW GRANTS FOR reader' | grep -w DROP && mariadb -BNe 'SHOW CREATE USER writer' | grep -w SSL

    - name: Refuse an unknown setting
      ansible.builtin.include_tasks: ../shared/tasks/refuse.yml
      vars:
        galera_settings: {max_conections: 10}
