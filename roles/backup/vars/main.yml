---
# These units are masked, so that no server runs unless the backup program starts one for a restore test.
__backup_masked_units:
  mariadb: [mariadb.service, mariadb.socket, mariadb-extra.socket]
  mysql: [mysql.service]
__backup_user: mysql
# Ubuntu's AppArmor profile confines the MySQL server to its data directory, so the server needs a rule for the restored files.
__backup_apparmor_rules:
  path: /etc/apparmor.d/local/usr.sbin.mysqld
  content: |
    # Written by cluster.
    {{ __backup_home }}/scratch/ r,
    {{ __backup_home }}/scratch/** rwk,
__backup_apparmor_files: >-
  {{ [__backup_apparmor_rules] if backup_engine == 'mysql' and lookup('cluster.core.platform', 'mysql_has_apparmor') else [] }}
__backup_load_apparmor: >-
  if [ -d /sys/kernel/security/apparmor ] && [ -f /etc/apparmor.d/usr.sbin.mysqld ] && command -v apparmor_parser
  >/dev/null; then exec apparmor_parser --replace /etc/apparmor.d/usr.sbin.mysqld; fi
__backup_home: /var/lib/cluster-backup
__backup_settings: /etc/cluster/backup.json
__backup_key: /etc/cluster/backup.key
__backup_s3_credentials: /etc/cluster/backup-s3.ini
__backup_s3_ca_file: /etc/cluster/backup-s3.pem
# The repository's directory (unless the repository is in a bucket), and the directory for restores.
__backup_directories: "{{ ([] if backup_s3 else [backup_store]) + [__backup_home] }}"
__backup_program: /usr/local/lib/cluster/backup
__backup_unit_dir: /etc/systemd/system

__backup_schedule: >-
  {%- set found = [] -%}
  {%- for each in backup_databases -%}
  {%- for verb, key, what in [('full', 'full', 'Full copy'), ('incremental', 'incremental', 'Incremental copy'),
                              ('binlogs', '', 'Binary logs'), ('prove', 'proof', 'Restore test')] -%}
  {%- set _ = found.append({
        'timer': 'cluster-backup-' ~ each['name'] ~ '-' ~ verb ~ '.timer', 'verb': verb, 'what': what,
        'database': each['name'], 'calendar': each[key] if key else '', 'seconds': each['binlogs_seconds']}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {%- for each in backup_sets -%}
  {%- set _ = found.append({
        'timer': 'cluster-backup-' ~ each['name'] ~ '-files.timer', 'verb': 'files', 'what': 'Copy of the files',
        'database': each['name'], 'calendar': each['fetched'], 'seconds': 0}) -%}
  {%- if each['proof'] | default('') -%}
  {%- set _ = found.append({
        'timer': 'cluster-backup-' ~ each['name'] ~ '-prove.timer', 'verb': 'files-prove', 'what': 'Restore test',
        'database': each['name'], 'calendar': each['proof'], 'seconds': 0}) -%}
  {%- endif -%}
  {%- endfor -%}
  {{ found }}
__backup_timer_paths: >-
  {{ (['cluster-backup.target'] + (__backup_schedule | map(attribute='timer') | list))
     | map('regex_replace', '^', __backup_unit_dir ~ '/') | list }}
# Validates the OnCalendar= lines of a timer with systemd-analyze.
__backup_check_timer: >-
  sh -c 'sed -n "s/^OnCalendar=//p" "$0" | while read -r when; do systemd-analyze calendar "$when" >/dev/null || exit 1;
  done' %s
# Programs that test service snapshots.
__backup_test_programs: >-
  {%- set found = [] -%}
  {%- for module in backup_sets | map(attribute='program', default='') | select | unique -%}
  {%- set path = '/usr/local/lib/cluster/' ~ module | replace('.', '-') -%}
  {%- set _ = found.append(lookup('cluster.core.program', module, path=path)) -%}
  {%- endfor -%}
  {{ found | flatten(levels=1) }}
