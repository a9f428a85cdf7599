---
- name: Run Alertmanager
  cluster.core.service_config:
    service: "{{ __alertmanager_service }}"
    config: ["{{ __alertmanager_config }}"]
    # A new certificate needs a restart only if there are peers. For connections to its peers, Alertmanager reads the certificate
    # only at startup. For clients, it rereads the certificate at each request.
    restart_config: >-
      {{ [__alertmanager_arguments, __alertmanager_sandbox, __alertmanager_web_config]
         + ([__alertmanager_gossip_config, alertmanager_certificate, alertmanager_authority] if alertmanager_peers else []) }}
    check: amtool check-config {{ __alertmanager_config }}
    healthy: "{{ __alertmanager_healthy }}"
    timeout: 30
