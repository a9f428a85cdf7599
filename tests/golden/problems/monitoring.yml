name: shop
network: {subnet: 192.0.2.0/24}
nodes:
  web1: {address: 192.0.2.11}
  mon1: {address: 192.0.2.12}
monitoring:
  nodes: [mon1, mon1, mom2]
  interval: 1m
  targets:
    node: {nodes: [web1], port: 8000, token: shop_token, labels: {instance: shop}}
  rules: [missing.yml]
  receivers:
    written:
      severities: [warning]
      config:
        pagerduty_configs: [{routing_key: 0123abc, http_config: {proxy_url: "http://me:word@proxy.example.com"}}]
        slack_configs: [{api_url: "https://chat.example.com/T0/B0"}, {api_url: {secret: "Not A Name"}}]
    both:
      webhook: {url: "https://chat.example.com/hook", url_secret: hook}
      email: {to: ops@example.com, sender: cluster@example.com, server: mail.example.com, user: cluster}
      severities: [warning]
    neither: {severities: [warning]}
    nowhere: {webhook: {token: hook}, severities: [warning]}
    open:
      email:
        to: ops@example.com
        sender: cluster@example.com
        server: mail.example.com
        user: cluster
        password: mail_password
        tls: false
      severities: [warning]
