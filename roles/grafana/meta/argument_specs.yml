---
argument_specs:
  main:
    short_description: Serve a cluster's dashboards in Grafana
    options:
      grafana_address:
        type: str
        description: Address to listen on.
      grafana_port:
        type: int
        description: Port to listen on.
      grafana_certificate:
        type: path
        description: Directory with the certificate and key for connections with clients and Prometheus.
      grafana_authority:
        type: path
        description: CA certificate that Grafana trusts.
      grafana_certificate_group:
        type: str
        description: Group that can read the private key.
      grafana_cluster:
        type: str
        description: Name of the cluster, and of the Grafana folder with its dashboards.
      grafana_interval_seconds:
        type: int
        description: Interval in seconds at which Prometheus scrapes its targets.
      grafana_sources:
        type: list
        elements: dict
        description: Prometheus servers. The first is the default data source.
        options:
          name:
            type: str
            required: true
            description: Name of the server.
          url:
            type: str
            required: true
            description: URL of the server.
      grafana_dashboards:
        type: list
        elements: str
        description: Names of the dashboards to install.
      grafana_repository:
        type: dict
        description: >-
          Grafana package repository, in the same format as a base_repositories entry. Empty if the node can already install
          Grafana.
        options:
          name:
            type: str
            description: Name of the repository. The name also appears in the names of the repository's files on the node.
          uri:
            type: str
            description: URL of the repository.
          suite:
            type: str
            description: Suite of the repository. For a flat repository, a directory that ends with a slash.
          components:
            type: list
            elements: str
            description: Components of the repository, for example main. Empty for a flat repository.
          key:
            type: str
            description: File on the control machine with the ASCII-armoured public key.
          origin:
            type: str
            description: Host name in the URL, by which packages are pinned. Empty for a directory on the node.
          packages:
            type: list
            elements: str
            description: Name patterns of the packages that may be installed from the repository. An empty list allows all.
          priority:
            type: int
            description: Pin priority of the packages that `packages` matches.
