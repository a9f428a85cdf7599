---
argument_specs:
  main:
    short_description: Run OpenSearch for the index of the logs
    options:
      opensearch_version: {type: str, description: Exact version. The archive must have it.}
      opensearch_source: {type: str, description: "URL or path of the archive. If empty, micromamba fetches conda-forge's build."}
      opensearch_checksum: {type: str, description: SHA-256 or SHA-512 of the archive.}
      opensearch_memory: {type: str, description: Java heap.}
      opensearch_settings: {type: dict, description: 'Content of opensearch.yml, with at least C(node.name) and C(path.data).'}
      opensearch_members: {type: int, description: Number of nodes that run OpenSearch.}
      opensearch_nodes:
        type: list
        elements: str
        description: Names of several nodes. They form a cluster only if all are in the play, and none has been in one.
      opensearch_replicas: {type: int, description: Further copies of each index.}
      opensearch_keep_days: {type: int, description: Days for which records stay in the index.}
      opensearch_addresses: {type: list, elements: str, description: Addresses at which the proxy listens.}
      opensearch_port: {type: int, description: Port of the proxy for the API.}
      opensearch_certificate: {type: path, description: Directory with the proxy's certificate and key.}
      opensearch_authority: {type: path, description: CA certificate that signed the certificates of browsers.}
      opensearch_dashboards: {type: bool, description: Whether to install OpenSearch Dashboards from the node's repositories.}
      opensearch_upkeep_seconds: {type: int, description: Seconds between two updates of the metrics.}
