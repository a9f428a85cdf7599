---
opensearch_version: 3.5.0
opensearch_source: ''
opensearch_checksum: e53a821b1dde61e93effdc9db32baa3e9d567d8523c31ef9ec74740aef85f740
opensearch_memory: 1g
opensearch_settings: {}
opensearch_members: 1
opensearch_nodes: []
opensearch_replicas: 0
opensearch_keep_days: 30
opensearch_addresses: []
opensearch_port: 9200
opensearch_certificate: /etc/cluster/certificates/opensearch
opensearch_authority: /etc/cluster/certificates/ca.pem
opensearch_dashboards: false
opensearch_upkeep_seconds: 600
