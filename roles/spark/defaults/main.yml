---
spark_version: 4.3.0
spark_archive: ''
spark_checksum: e8c517948eff7088a7aa07449aa8eafa4a15a8d50319de2525a6fd26622476c6
spark_uid: 185
spark_address: "{{ ansible_facts['default_ipv4']['address'] }}"
spark_servers: []
spark_is_client: false
spark_masters: []
spark_worker_addresses: {}
spark_event_folder: ''
spark_certificate: /etc/cluster/certificates/spark
spark_reader_certificate: /etc/cluster/certificates/spark-pages
spark_kerberos: {}
spark_authority: /etc/cluster/certificates/ca.pem
spark_zookeeper_certificate: ''
spark_server_memory: 1g
spark_worker_port: 7300
spark_worker_cores: 0
spark_worker_memory: ''
spark_drain_seconds: 60
spark_job_properties: {}
spark_server_properties: {}
spark_metrics_seconds: 0
