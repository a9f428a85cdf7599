---
__spark_root: /opt/cluster-spark
__spark_home: "{{ __spark_root }}/{{ spark_version }}-{{ spark_checksum[:8] }}"
__spark_folder: /etc/cluster/spark
__spark_data: /var/lib/cluster-spark
__spark_program: /usr/local/lib/cluster/spark
__spark_command: /usr/bin/python3 -IB /usr/local/lib/cluster/spark
__spark_start_seconds: 180 # includes an election, and the time until the master forgets a worker's earlier process
__spark_reports: "{{ spark_metrics_seconds > 0 and spark_servers | reject('equalto', 'worker') | list | length > 0 }}"
__spark_reporter_units: >-
  {{ lookup('cluster.core.template', 'reporter.conf.j2') | cluster.core.metrics_units('cluster-spark-metrics', spark_metrics_seconds) }}

__spark_settings:
  home: "{{ __spark_home }}"
  address: "{{ spark_address }}"
  authority: "{{ spark_authority }}"
  certificate: "{{ spark_reader_certificate }}"
  servers: "{{ spark_servers }}"
  masters: "{{ spark_masters }}"
  workers: "{{ spark_worker_addresses }}"
  drain_seconds: "{{ spark_drain_seconds }}"

__spark_server_files:
  - "{{ __spark_folder }}/servers.conf"
  - "{{ __spark_folder }}/spark-env.sh"
  - "{{ __spark_folder }}/log4j2.properties"
  - "{{ spark_certificate }}"
  - "{{ spark_authority }}"

__spark_keytab: "{{ __spark_folder }}/spark.keytab"
__spark_token: /var/lib/cluster-spark/token/hdfs
__spark_needs_token: "{{ spark_kerberos | length > 0 and 'worker' in spark_servers }}"
