---
# MySQL writes each backup to this directory before it is sent. The server's AppArmor profile allows writes there.
__backup_source_staging_dirs:
  mariadb: []
  mysql: [/var/lib/mysql-files]
__backup_source_user: mysql
__backup_source_service: cluster-backup-source
__backup_source_program: /usr/local/lib/cluster/backup-source
__backup_source_settings: /etc/cluster/backup-source.json
__backup_source_unit: /etc/systemd/system/cluster-backup-source.service
# `cluster restore` runs this program.
__backup_source_exchange_program: /usr/local/lib/cluster/exchanger
# Earlier versions installed the program as this single file. The role removes the file.
__backup_source_obsolete_program: /usr/local/lib/cluster/exchange
