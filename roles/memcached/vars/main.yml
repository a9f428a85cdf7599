---
__memcached_folder: /etc/cluster/memcached
__memcached_settings: "{{ __memcached_folder }}/node.json"
__memcached_program: /usr/local/lib/cluster/memcached
__memcached_run: /usr/bin/python3 -IB {{ __memcached_program }}
__memcached_certificates: "{{ [memcached_certificate] if memcached_certificate else [] }}"
# Only the text protocol can reload a certificate, and a port with accounts (SASL) lacks it.
__memcached_reloads: "{{ memcached_admin_port > 0 or not memcached_accounts }}"
__memcached_sasl_option: " --enable-sasl"
__memcached_tls_options: " --enable-ssl -o ssl_chain_cert={{ memcached_certificate }}/cert.pem,ssl_key={{ memcached_certificate }}/key.pem"
__memcached_drop_in: /etc/systemd/system/memcached.service.d/50-cluster.conf
# The restart policy has a separate drop-in, because a change of 50-cluster.conf restarts memcached and so empties the cache.
__memcached_restart: /etc/systemd/system/memcached.service.d/60-restart.conf
__memcached_reporter: cluster-memcached-metrics
__memcached_reporter_units: >-
  {{ lookup('cluster.core.template', 'reporter.conf.j2') | cluster.core.metrics_units(__memcached_reporter, memcached_metrics_seconds) }}
__memcached_reporter_program: /usr/local/lib/cluster/memcached-reporter

# systemd sandbox settings for memcached and its metrics reporter. Both run under the package's account, and write only to /run.
__memcached_sandbox: |-
  User=memcache
  Group=memcache
  CapabilityBoundingSet=
  NoNewPrivileges=yes
  ProtectSystem=strict
  ProtectHome=yes
  ProtectProc=invisible
  ProcSubset=pid
  PrivateTmp=yes
  PrivateDevices=yes
  {{ 'AF_INET AF_UNIX' | cluster.core.sandbox }}
  UMask=0077
