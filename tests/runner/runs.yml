---
# The release run has every group except the drills that have a short form, the further variants of drills, and these.
long:
  - drill/random_drills
  # They repeat a fault in each stage of a command, or with each kind of node.
  - drill/backup_killed
  - drill/drains
  - drill/drills
  - drill/database_changes
  - drill/node_kinds
  # They repeat another drill with a further mode of the database, or with another store.
  - drill/backup_mysql
  - drill/backup_mysql_replication
  - drill/backup_replication
  - drill/backup_s3
  - drill/databases_mysql
  - drill/drills_mysql
  - drill/drills_replication
  # Releases before the last one.
  - drill/first_release
  - drill/second_release
  # They measure.
  - drill/kubernetes_speed
  - drill/load_weights
  - drill/tune
# Drills of the release run that keep two processors busy, and therefore run alone.
heavy:
  - drill/closed_kubernetes
  - drill/hadoop
  - drill/hadoop_data
  - drill/kernel_firewalls
  - drill/kubernetes
  - drill/kubernetes_recovery
  - drill/machine_drills
  - drill/rehearse
  - drill/shared_nodes
  - drill/spark
