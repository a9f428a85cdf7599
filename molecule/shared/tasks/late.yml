---
# Creates a schema on the primary (db1). The delayed replica (db3) must receive this change at once, but must not apply it
# until the test requests that. A restart of db3's server must not apply the change either.
# drift_unit is the server's systemd unit (mariadb or mysql), and also the name of the SQL client.
- name: Write on the primary, and check the replicas
  ansible.builtin.shell:
    executable: /bin/bash
    cmd: |
      set -euo pipefail
      shows() { {{ drift_unit }} -BNe 'SHOW SCHEMAS' | grep -x delayed_change >/dev/null; }
      received() { grep -qs delayed_change /var/lib/mysql/relay.0*; }
      within_ten_seconds() { for _ in {1..100}; do if "$@"; then return; fi; sleep 0.1; done; return 1; }
      received_only() { within_ten_seconds received; if shows; then echo "the change was applied too early"; exit 1; fi; }
      step() { python3 /usr/local/lib/cluster/replication "$@"; }
      case $(hostname) in
      db1) {{ drift_unit }} -e 'CREATE SCHEMA delayed_change';;
      db2) within_ten_seconds shows;;
      db3)
        received_only
        systemctl restart {{ drift_unit }}
        received_only
        step stop_receiving
        step apply "$(step look | python3 -c 'import json, sys; print(json.load(sys.stdin)["received"])')"
        shows;;
      esac
  changed_when: true # the schema is new

- name: Repair the replica, which has stopped receiving changes
  ansible.builtin.include_tasks: repair.yml
  vars:
    drift_break: "true" # the task above has stopped it
