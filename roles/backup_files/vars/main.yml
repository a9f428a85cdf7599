---
__backup_files_service: cluster-backup-files
__backup_files_program: /usr/local/lib/cluster/backup-files
__backup_files_settings: /etc/cluster/backup-files.json
__backup_files_unit: /etc/systemd/system/cluster-backup-files.service
# `cluster restore NAME --to cluster` runs this program.
__backup_files_exchange_program: /usr/local/lib/cluster/files-exchanger
# Earlier versions installed the program for `cluster restore` as this single file. The role removes the file.
__backup_files_obsolete_program: /usr/local/lib/cluster/files-exchange
# Programs that create and restore service snapshots, or read and write objects.
__backup_files_snapshot_programs: >-
  {%- set found = [] -%}
  {%- for module in (backup_files_programs.values() | list + backup_files_objects.values() | map(attribute='program') | list) | unique -%}
  {%- set path = '/usr/local/lib/cluster/' ~ module | replace('.', '-') -%}
  {%- set _ = found.append(lookup('cluster.core.program', module, path=path)) -%}
  {%- endfor -%}
  {{ found | flatten(levels=1) }}
