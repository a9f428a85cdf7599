---
__redis_server: cluster-cache
__redis_sentinel: cluster-sentinel
__redis_exporter: cluster-cache-metrics
__redis_replica_guard: cluster-cache-replica
__redis_site_guard: cluster-cache-site
__redis_units: /etc/systemd/system

__redis_folder: /etc/cluster/redis
__redis_state: /var/lib/cluster-cache/{{ redis_cache }}
__redis_sentinel_state: /var/lib/cluster-sentinel/{{ redis_cache }}
__redis_program: /usr/local/lib/cluster/redis
__redis_run: /usr/bin/python3 -IB {{ __redis_program }}

__redis_serves: "{{ redis_address in redis_servers | map(attribute='address') }}"
__redis_votes: "{{ redis_address in redis_sentinels | map(attribute='address') }}"

__redis_sentinel_port: 26379
# The Sentinels replace a primary that does not respond for this long. The replicas disconnect from such a primary before this
# time is over (see cluster_node/redis/replica_guard.py).
__redis_down_after_ms: 3000
# If the Sentinels do not agree on which of them performs a failover, they try again after twice this time.
__redis_failover_timeout_ms: 5000
# A primary that has lost its replicas refuses writes after this time. The time must not exceed __redis_down_after_ms.
__redis_max_lag_seconds: 3

# Size of the replication backlog. It is 10 % of the memory limit or 64 MiB, whichever is larger. The result is then capped at
# 25 % of the memory limit, because the backlog counts towards that limit.
__redis_backlog_bytes: >-
  {{ [[64, redis_memory_megabytes // 10] | max * 1048576, redis_memory_megabytes * 1048576 // 4] | min }}
# The writes that the primary buffers for its replicas: a quarter of the memory limit, and at least Redis's default of 256 MiB.
__redis_replica_buffer_bytes: "{{ [256, redis_memory_megabytes // 4] | max * 1048576 }}"
# Enough to save all data at 8 MiB/s.
__redis_stop_seconds: "{{ 300 + redis_memory_megabytes // 8 }}"
__redis_stop_time: "{{ __redis_units }}/{{ __redis_server }}.service.d/50-stop-time.conf"

__redis_user: cluster
__redis_watcher: cluster_watcher
__redis_passwords: "{{ lookup('cluster.core.secret', redis_secret, valid=true) }}"
# CONFIG GET shows the password with which a replica logs in. If an application may run that command, replicas use an account
# that can only replicate. Its passwords are derived from those of __redis_user, which they do not reveal.
__redis_replica_user: cluster_replica
__redis_replica_passwords: "{{ __redis_passwords | map('regex_replace', '^', 'replica:') | map('hash', 'sha256') }}"
# The exporter's account can read statistics, but no keys and no settings.
__redis_metrics_user: cluster_metrics
__redis_metrics_passwords: "{{ __redis_passwords | map('regex_replace', '^', 'metrics:') | map('hash', 'sha256') }}"
__redis_metrics_login: >-
  user {{ __redis_metrics_user }} on #{{ __redis_metrics_passwords | map('hash', 'sha256') | join(' #') }} -@all +ping +info
__redis_shows_password: "{{ 'config|get' in redis_accounts | map(attribute='commands', default=[]) | flatten }}"
__redis_rights:
  read: "-@all +@read +@connection +@transaction -@dangerous +info +role"
  write: "+@all -@admin -@dangerous +info +role"
  owner: "+@all -@admin -@dangerous +info +role +keys +sort +flushdb +flushall"
# The Sentinel commands that clients need to find the primary.
__redis_sentinel_rights: >-
  -@all +@connection -@dangerous +ping +role +info +subscribe +psubscribe +sentinel|master +sentinel|masters
  +sentinel|replicas +sentinel|slaves +sentinel|sentinels +sentinel|get-master-addr-by-name

__redis_tls: |-
  tls-cert-file {{ redis_certificate }}/cert.pem
  tls-key-file {{ redis_certificate }}/key.pem
  tls-ca-cert-file {{ redis_authority }}
  tls-auth-clients no
  tls-replication yes

# Files that the server's account can read.
__redis_configurations:
  - {name: server.conf}
  - {name: server-secrets.conf, secret: true}
  - {name: server-users.acl, secret: true}
  - {name: sentinel.conf}
  - {name: sentinel-secrets.conf, secret: true}
  - {name: sentinel-users.acl, secret: true}
  - {name: node.json, secret: true}
__redis_files: >-
  {%- set found = [] -%}
  {%- for each in __redis_configurations -%}
  {%-   set _ = found.append({'path': __redis_folder ~ '/' ~ each['name'], 'group': redis_engine, 'mode': '0640',
                              'secret': each['secret'] | default(false),
                              'content': lookup('cluster.core.template', each['name'] ~ '.j2')}) -%}
  {%- endfor -%}
  {%- for name in [__redis_server, __redis_sentinel, __redis_replica_guard]
                  + ([__redis_site_guard] if redis_site else []) -%}
  {%-   set _ = found.append({'path': __redis_units ~ '/' ~ name ~ '.service',
                              'content': lookup('cluster.core.template', name ~ '.service.j2')}) -%}
  {%- endfor -%}
  {%- for name in ['redis-server', 'redis-sentinel', 'valkey-server', 'valkey-sentinel'] -%}
  {%-   set _ = found.append({'path': __redis_units ~ '/' ~ name ~ '.service.d/50-cluster.conf',
                              'content': lookup('cluster.core.template', 'not-used.conf.j2')}) -%}
  {%- endfor -%}
  {%- set _ = found.append({'path': __redis_stop_time, 'content': lookup('cluster.core.template', 'stop-time.conf.j2')}) -%}
  {{ found }}

__redis_exporter_unit: "{{ __redis_units }}/{{ __redis_exporter }}.service"
__redis_exporter_passwords: /etc/cluster/redis-exporter.json
__redis_exporter_config:
  - path: "{{ __redis_exporter_unit }}"
    content: "{{ lookup('cluster.core.template', 'cluster-cache-metrics.service.j2') }}"
  - path: "{{ __redis_units }}/prometheus-redis-exporter.service.d/50-cluster.conf"
    content: "{{ lookup('cluster.core.template', 'exporter-not-used.conf.j2') }}"
  - path: "{{ __redis_exporter_passwords }}"
    content: "{{ lookup('cluster.core.template', 'exporter-passwords.json.j2') }}"
    group: prometheus
    mode: '0640'
    secret: true
# The first item removes a program of earlier versions.
__redis_exporter_files: >-
  {{ [{'path': '/usr/local/lib/cluster/redis-reporter/__main__.py', 'folder': '/usr/local/lib/cluster/redis-reporter', 'state': 'absent'}]
     + (__redis_exporter_config if redis_metrics_seconds else []) }}

# systemd sandbox settings for all units of this role.
__redis_sandbox: |-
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
