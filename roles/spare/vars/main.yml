---
# Units in the order in which they are stopped. The health check (cluster-doorbell) is first, so that the load balancers stop using
# the database server before that server stops.
__spare_units:
  - cluster-doorbell
  - cluster-backup-source
  - prometheus-mysqld-exporter
  - cluster-room
  - cluster-group-join
  - mariadb
  - mysql
