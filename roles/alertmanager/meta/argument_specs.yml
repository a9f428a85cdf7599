---
argument_specs:
  main:
    short_description: Send notifications about alerts
    options:
      alertmanager_address:
        type: str
        description: Address to listen on.
      alertmanager_port:
        type: int
        description: Port to listen on.
      alertmanager_certificate:
        type: path
        description: Directory with the node's certificate.
      alertmanager_authority:
        type: path
        description: CA certificate that is used to verify client certificates.
      alertmanager_gossip_port:
        type: int
        description: Port on which Alertmanagers talk to each other.
      alertmanager_peers:
        type: list
        elements: str
        description: The other Alertmanagers, each as "address:port". They coordinate so that each notification is sent only once.
      alertmanager_group_wait_seconds:
        type: int
        description: Seconds to wait for more related alerts, so that the first notification reports them as one group.
      alertmanager_group_interval_seconds:
        type: int
        description: Seconds between two notifications about changes in a group of related alerts.
      alertmanager_receivers:
        type: list
        elements: dict
        description: Receivers of notifications.
        options:
          name:
            type: str
            required: true
            description: Name of the receiver.
          severities:
            type: list
            elements: str
            required: true
            description: Severities of the alerts that are sent to this receiver. "warning" includes all but "critical".
          repeat_seconds:
            type: int
            required: true
            description: Seconds after which a notification is repeated while the alert is active.
          webhook:
            type: dict
            description: Settings for notifications by HTTP.
            options:
              url:
                type: str
                required: true
                description: URL to which notifications are sent. Empty if the URL is secret and url_secret is set.
              url_secret:
                type: str
                required: true
                description: Name of the secret that holds the URL. Empty if url is set.
              token:
                type: str
                required: true
                description: Name of the secret that holds the bearer token. Empty if no token is needed.
          email:
            type: dict
            description: Settings for notifications by email.
            options:
              to:
                type: str
                required: true
                description: Addresses of the recipients, separated by commas.
              sender:
                type: str
                required: true
                description: Address of the sender.
              server:
                type: str
                required: true
                description: Mail server, as host:port.
              user:
                type: str
                required: true
                description: User name for the mail server. Empty if no login is needed.
              password:
                type: str
                required: true
                description: Name of the secret that holds the user's password.
              tls:
                type: bool
                required: true
                description: Whether TLS is required.
          slack:
            type: dict
            description: Settings for notifications in Slack.
            options:
              url_secret:
                type: str
                required: true
                description: Name of the secret that holds the URL of the incoming webhook.
              channel:
                type: str
                description: Channel or user. Empty for the channel of the webhook.
          config:
            type: dict
            description: >-
              Settings in Alertmanager's own format, such as pagerduty_configs. {secret: NAME} stands for the value of a secret.
