---
- name: Run Alertmanager
  cluster.core.service_config:
    service: "{{ __alertmanager_service }}"
    config: ["{{ __alertmanager_config }}"]
    # Alertmanager rereads the certificate that it shows to clients at each request. It reads the certificate for other
    # Alertmanagers only at startup, so with peers a new certificate needs a restart.
    restart_config: >-
      {{ [__alertmanager_arguments, __alertmanager_sandbox, __alertmanager_web]
         + ([__alertmanager_gossip, alertmanager_certificate, alertmanager_authority] if alertmanager_peers else []) }}
    check: amtool check-config {{ __alertmanager_config }}
    healthy: "{{ __alertmanager_healthy }}"
    timeout: 30
