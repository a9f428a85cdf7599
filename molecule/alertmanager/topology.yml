# Two Alertmanagers that tell each other which notifications they have sent.
name: m-alertmanager
provider: podman
network: {subnet: 10.89.85.128/26}

nodes:
  mon1: {}
  mon2: {}

monitoring:
  nodes: [mon1, mon2]
  receivers:
    chat: {webhook: {url: "http://127.0.0.1:9/hook"}}
    people: {email: {to: ops@example.com, sender: cluster@example.com, server: localhost}}
