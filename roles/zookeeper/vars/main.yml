---
__zookeeper_program: /usr/local/lib/cluster/zookeeper
__zookeeper_reporter_program: /usr/local/lib/cluster/zookeeper-reporter
__zookeeper_folder: /etc/cluster/zookeeper
__zookeeper_units: /etc/systemd/system
__zookeeper_unit: cluster-zookeeper
__zookeeper_watch: cluster-zookeeper-members
__zookeeper_reporter: cluster-zookeeper-metrics
__zookeeper_reporter_units: >-
  {{ lookup('cluster.core.template', 'reporter.conf.j2') | cluster.core.metrics_units(__zookeeper_reporter, zookeeper_metrics_seconds) }}
__zookeeper_address: "{{ (zookeeper_members | selectattr('name', 'equalto', zookeeper_node) | first)['address'] }}"

# ZooKeeper has only fixed limits, so they grow with the heap. The data fills at most half of it, and can be copied at 5 MiB/s.
__zookeeper_copy_seconds: "{{ [60, zookeeper_memory_megabytes // 10] | max }}"
# A member is silent while Java collects garbage, which takes longer in a larger heap.
__zookeeper_silent_seconds: "{{ [3, zookeeper_memory_megabytes // 1024] | max }}"
