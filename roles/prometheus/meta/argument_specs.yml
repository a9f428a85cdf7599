---
argument_specs:
  main:
    short_description: Collect metrics of a cluster and evaluate rules
    options:
      prometheus_address:
        type: str
        description: Address to listen on.
      prometheus_port:
        type: int
        description: Port to listen on.
      prometheus_certificate:
        type: path
        description: Directory with the certificate and key for connections with clients and targets.
      prometheus_authority:
        type: path
        description: CA certificate that Prometheus trusts.
      prometheus_cluster:
        type: str
        description: Name of the cluster. It is added to all alerts as a label.
      prometheus_interval_seconds:
        type: int
        description: Seconds between two scrapes of each target.
      prometheus_retention_seconds:
        type: int
        description: Seconds for which metrics are kept.
      prometheus_retention_gigabytes:
        type: int
        description: Maximum size of all metrics. The oldest samples are removed first. 0 for no limit.
      prometheus_jobs:
        type: list
        elements: dict
        description: Scrape jobs with their targets.
        options:
          name:
            type: str
            required: true
            description: Name of the job.
          scheme:
            type: str
            choices: [http, https]
            description: Protocol. The default is https with the node's certificate.
          path:
            type: str
            description: Path of the metrics. The default is /metrics.
          query:
            type: dict
            description: URL parameters of all scrape requests, each with a list of values.
          own:
            type: bool
            description: Whether the targets are the user's programs. With https, they get no client certificate.
          authority:
            type: path
            description: For an own job, the CA certificate on the control machine. The default is the system's CAs.
          server_name:
            type: str
            description: For an own job, the name that the certificates must have. The default is the target's address.
          token:
            type: str
            description: Name of the secret that holds a bearer token.
          targets:
            type: list
            elements: dict
            required: true
            description: Targets of the job.
            options:
              address:
                type: str
                required: true
                description: Address of the target, as address:port.
              labels:
                type: dict
                required: true
                description: Labels that are added to the target's metrics.
              params:
                type: dict
                description: URL parameters of the scrape request.
      prometheus_alertmanagers:
        type: list
        elements: str
        description: Alertmanagers, as address:port.
      prometheus_groups:
        type: list
        elements: dict
        description: Groups of rules in Prometheus's format.
      prometheus_rule_files:
        type: list
        elements: dict
        description: Files with further rules, which are copied unchanged.
        options:
          name:
            type: str
            required: true
            description: Name of the file on the node.
          source:
            type: path
            required: true
            description: Path of the file on the control machine.
      prometheus_page:
        type: str
        description: A status page as a console template, with [[ ... ]] as template delimiters. Empty for none.
