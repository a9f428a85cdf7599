---
- name: Run the master
  cluster.core.service_config:
    service: cluster-spark-master
    restart_config: >-
      {{ __spark_server_files + ['/etc/systemd/system/cluster-spark-master.service']
         + ([spark_zookeeper_certificate, spark_authority] if spark_zookeeper_certificate else []) }}
    reload: false
    healthy: "{{ __spark_command }} healthy master"
    timeout: "{{ __spark_start_seconds }}"
    in_use: "{{ __spark_command }} active"
  when: "'master' in spark_servers"

- name: Keep a token of HDFS for the executors
  cluster.core.service_config:
    service: cluster-spark-token.timer
    restart_config: [/etc/systemd/system/cluster-spark-token.timer, /etc/systemd/system/cluster-spark-token.service]
    reload: false
    healthy: test {{ __spark_token }} -nt /etc/systemd/system/cluster-spark-token.service
    timeout: "{{ __spark_start_seconds }}"
    canary: true
  when: __spark_needs_token

- name: Run the worker
  cluster.core.service_config:
    service: cluster-spark-worker
    restart_config: "{{ __spark_server_files + ['/etc/systemd/system/cluster-spark-worker.service'] }}"
    reload: false
    healthy: "{{ __spark_command }} healthy worker"
    timeout: "{{ __spark_start_seconds }}"
  when: "'worker' in spark_servers"

- name: Stop the worker of a drained node
  cluster.core.ended_units:
    names: [cluster-spark-worker]
  when: "'worker' not in spark_servers and (__spark_found.stdout | from_json).has_worker"

- name: Run the history server
  cluster.core.service_config:
    service: cluster-spark-history
    restart_config: "{{ __spark_server_files + ['/etc/systemd/system/cluster-spark-history.service'] }}"
    reload: false
    healthy: "{{ __spark_command }} healthy history"
    timeout: "{{ __spark_start_seconds }}"
    canary: true
  when: "'history' in spark_servers"

- name: Report metrics
  cluster.core.service_config:
    service: cluster-spark-metrics
    restart_config: "{{ __spark_reporter_units | map(attribute='path') }}"
    reload: false
    canary: true
  when: __spark_reports
