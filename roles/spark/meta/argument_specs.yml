---
argument_specs:
  main:
    short_description: Run the servers of a standalone cluster of Spark, and install its clients
    options:
      spark_version: {type: str, description: Exact version. The archive must have it.}
      spark_archive: {type: str, description: 'URL or path of the archive. If empty, pip fetches that of pyspark.'}
      spark_checksum: {type: str, description: SHA-256 or SHA-512 of the archive.}
      spark_uid: {type: int, description: ID of the account and of the group C(spark).}
      spark_address: {type: str, description: Address at which this node's servers and jobs listen.}
      spark_servers: {type: list, elements: str, description: 'The servers of this node, out of master, worker and history.'}
      spark_is_client: {type: bool, description: Whether jobs are submitted on this node.}
      spark_masters: {type: list, elements: str, description: Addresses of all masters.}
      spark_worker_addresses: {type: dict, description: 'On a master, the addresses of the workers that should be alive, by name.'}
      spark_event_folder: {type: str, description: Directory for event logs; empty if this node needs none.}
      spark_certificate: {type: path, description: Directory with the certificate and key of the pages.}
      spark_reader_certificate: {type: path, description: Directory with the client certificate with which root reads the pages.}
      spark_kerberos:
        type: dict
        description: If HDFS uses Kerberos, the C(principal) of jobs, the C(realm), its C(config) file, and the user's C(secret).
      spark_authority: {type: path, description: CA certificate that signed the certificates of all nodes.}
      spark_zookeeper_certificate: {type: str, description: Directory with a master's combined.pem for ZooKeeper; empty without ZooKeeper.}
      spark_server_memory: {type: str, description: Java heap of each server.}
      spark_worker_port: {type: int, description: First of the 20 ports of which the worker takes one.}
      spark_worker_cores: {type: int, description: Cores that the worker offers; 0 for all.}
      spark_worker_memory: {type: str, description: Memory that the worker offers; empty for Spark's default.}
      spark_drain_seconds: {type: int, description: How long a worker that stops waits for its executors.}
      spark_job_properties: {type: dict, description: 'Content of spark-defaults.conf, without the secret.'}
      spark_server_properties: {type: dict, description: 'Properties of the servers, without the secret.'}
      spark_metrics_seconds: {type: int, description: Seconds between two updates of the metrics for node_exporter. 0 turns them off.}
