---
hadoop:
  - set: {hadoop.directories: [/srv/disk1/hdfs, /srv/disk2/hdfs]}
    keeps: true
    work: # with one copy, no other DataNode can make up for a lost block
      node: n3
      start: seq 300000 | /usr/local/bin/hdfs dfs -D dfs.replication=1 -D dfs.blocksize=1m -put -f - /tmp/moved
      check: test "$(/usr/local/bin/hdfs dfs -cat /tmp/moved | sha256sum)" = "$(seq 300000 | sha256sum)"
      end: /usr/local/bin/hdfs dfs -rm -skipTrash /tmp/moved
  - {remove: [hadoop, backup], asks: hadoop}
  - {remove: [hadoop.yarn], asks: hadoop.yarn}
  - {set: {hadoop.settings: {yarn.scheduler.capacity.root.queues: batch}}, asks: hadoop.settings}
  - {rename: {coordination.keeper: other}, set: {hadoop.coordination: other}, asks: hadoop.coordination}
  - {set: {hadoop.datanodes: [n1, n3]}, refuses: n4 has left `hadoop.datanodes`, live: true}
  - {set: {hadoop.namenodes: [n3, n4], coordination.keeper.clients: [n4]}, refuses: HDFS would stop without n1 and n2, live: true}
  - {set: {hadoop.settings: {dfs.namenode.name.dir: /srv/names}}, refuses: depend on this property}
