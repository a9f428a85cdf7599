---
__haproxy_config: "{{ lookup('cluster.core.template', 'haproxy.cfg.j2') }}"

# A hash of this configuration. The running haproxy returns the hash at /healthz, so the role notices a failed reload.
__haproxy_config_hash: "{{ (__haproxy_config ~ __haproxy_scripts.values() | join) | hash('sha256') | truncate(12, true, '') }}"

# The backends with one_at_a_time, and the Lua scripts that they need. __haproxy_scripts maps each script's path to its text.
__haproxy_single_server_backends: "{{ haproxy_backends | selectattr('one_at_a_time', 'defined') | map(attribute='name') | list }}"
__haproxy_wait_script: /etc/haproxy/wait_for_server.lua
__haproxy_close_script: /etc/haproxy/close_other_sessions.lua
__haproxy_scripts: >-
  {{ {__haproxy_wait_script: lookup('cluster.core.template', 'wait_for_server.lua.j2'),
      __haproxy_close_script: lookup('cluster.core.template', 'close_other_sessions.lua.j2')}
     if __haproxy_single_server_backends else {} }}
__haproxy_wait_seconds: 5

# Whether clients can have IPv6 addresses. This is true if a frontend listens on an IPv6 address or accepts the PROXY protocol.
__haproxy_has_ipv6_clients: >-
  {{ haproxy_frontends | map(attribute='binds') | flatten | select('search', ':.*:') | list | length > 0
     or haproxy_frontends | map(attribute='accept_proxy', default=false) is any }}

# Whether the user's additional configuration lines contain a regular expression. haproxy compiles regular expressions to machine
# code, and does not start if its sandbox forbids that. The pattern below matches all keywords that take a regular expression, such
# as path_reg, regsub, replace-path and rstatus.
__haproxy_has_regular_expressions: >-
  {{ ((haproxy_frontends + haproxy_backends) | map(attribute='config', default='') | list + [haproxy_extra_config]) | join(' ')
     is search('(\b|_)reg(m|sub)?\b|\breplace-|\br(binary|status|string)\b') }}

# Directory of the error pages that clients get while no server of a backend is up.
__haproxy_error_pages: /etc/haproxy/pages

# Passwords for health checks. They are not in haproxy.cfg, because `cluster plan` shows changes to that file.
__haproxy_password_file: /etc/haproxy/passwords

# CA certificates for verifying backend servers that use TLS.
__haproxy_ca_directory: /etc/haproxy/authorities
__haproxy_system_ca_file: "{{ lookup('cluster.core.platform', 'ca_bundle') }}"

# The files that haproxy.cfg refers to.
__haproxy_helper_files: >-
  {%- set files = [] -%}
  {%- for path, text in __haproxy_scripts.items() -%}
  {%-   set _ = files.append({'path': path, 'content': text}) -%}
  {%- endfor -%}
  {%- for backend in haproxy_backends if backend['error_page'] is defined -%}
  {%-   set _ = files.append({'path': __haproxy_error_pages ~ '/' ~ backend['name'] ~ '.html',
                              'content': lookup('ansible.builtin.file', backend['error_page'], rstrip=false)}) -%}
  {%- endfor -%}
  {%- for backend in haproxy_backends if (backend['tls'] | default({}))['authority'] | default('') -%}
  {%-   set _ = files.append({'path': __haproxy_ca_directory ~ '/' ~ backend['name'] ~ '.pem',
                              'content': lookup('ansible.builtin.file', backend['tls']['authority'], rstrip=false)}) -%}
  {%- endfor -%}
  {%- if haproxy_passwords -%}
  {%-   set lines = [] -%}
  {%-   for each in haproxy_passwords -%}
  {%-     set _ = lines.append(each['name'] ~ ' ' ~ lookup('cluster.core.secret', each['secret']) ~ '\n') -%}
  {%-   endfor -%}
  {%-   set _ = files.append({'path': __haproxy_password_file, 'content': lines | join, 'mode': '0600', 'secret': true}) -%}
  {%- endif -%}
  {{ files }}

# Whether haproxy can change the server timeout when the response begins. This needs version 3.0.
__haproxy_has_response_timeout: >-
  {{ (__haproxy_packages_result['versions'] | default({}))['haproxy'] | default('0') is version('3.0', '>=') }}

# Whether haproxy can set variables for new connections. This needs version 2.5.
__haproxy_has_connection_variables: >-
  {{ (__haproxy_packages_result['versions'] | default({}))['haproxy'] | default('0') is version('2.5', '>=') }}

# Addresses on which the statistics frontend listens. They always include the loopback address, where the role requests /healthz.
__haproxy_stats_binds: >-
  {{ [haproxy_stats['address']] if haproxy_stats['address'] in ['*', '0.0.0.0', '127.0.0.1']
     else [haproxy_stats['address'], '127.0.0.1'] }}

# The number of connections that haproxy allows in addition to haproxy_maxconn. Clients of the frontends can use half of these extra
# connections. The other half stays free for health checks and monitoring.
__haproxy_reserved_connections: 100

# Open files that haproxy needs: two for each connection, and some for the process itself.
__haproxy_open_files: "{{ (haproxy_maxconn + __haproxy_reserved_connections) * 2 + 200 }}"

__haproxy_check: "bash -c {{ lookup('cluster.core.template', 'check.sh.j2') | quote }}"

__haproxy_sandbox: /etc/systemd/system/haproxy.service.d/40-sandbox.conf
__haproxy_system_files: "{{ lookup('cluster.core.platform', 'files', 'haproxy') }}"

# Succeeds if a process with this configuration answers.
__haproxy_healthy: >-
  bash -c 'exec 3<>/dev/tcp/127.0.0.1/{{ haproxy_stats["port"] }} &&
  printf "GET /healthz HTTP/1.0\r\n\r\n" >&3 && timeout 2 grep -q "^ok {{ __haproxy_config_hash }}" <&3' ||
  { echo "no process with the new configuration answers on port {{ haproxy_stats['port'] }}" >&2; exit 1; }

# Prints the state of each server that is not drained or in maintenance. The check status INI means that the server has not been
# checked yet (haproxy's management guide, "show stat"). After a reload, the states must come from the newest worker process. So the
# command tries the master socket first, where "@1" always addresses that worker.
__haproxy_server_states: >-
  { echo "@1 show stat -1 4 -1" | socat - /run/haproxy-master.sock | grep , ||
  echo "show stat -1 4 -1" | socat - /run/haproxy/admin.sock; } | awk -F, '$2 && !/^#/ && $18 !~ /^(MAINT|DRAIN)/
  {print ($37 ~ /INI/ ? "starting" : $18 ~ /^DOWN/ ? "down" : "up") " servers of " $1 "/" $2}'

# Succeeds if the node holds a virtual IP.
__haproxy_in_use: grep -qsx MASTER /run/keepalived-states/*

# Mozilla's "intermediate" list without finite-field Diffie-Hellman. All clients since 2013 support these ciphers.
__haproxy_ciphersuites: [TLS_AES_128_GCM_SHA256, TLS_AES_256_GCM_SHA384, TLS_CHACHA20_POLY1305_SHA256]
__haproxy_ciphers:
  - ECDHE-ECDSA-AES128-GCM-SHA256
  - ECDHE-RSA-AES128-GCM-SHA256
  - ECDHE-ECDSA-AES256-GCM-SHA384
  - ECDHE-RSA-AES256-GCM-SHA384
  - ECDHE-ECDSA-CHACHA20-POLY1305
  - ECDHE-RSA-CHACHA20-POLY1305
__haproxy_curves: [X25519, prime256v1, secp384r1]
__haproxy_hsts_seconds: 15768000 # half a year

# Directories of certificates, and the cluster's CA. A renewed certificate causes a reload.
__haproxy_certificates: >-
  {{ haproxy_frontends | selectattr('tls', 'defined') | map(attribute='tls.certificate') | list
     + haproxy_frontends | selectattr('tls', 'defined') | selectattr('tls.certificates', 'defined')
     | map(attribute='tls.certificates') | flatten
     + ([haproxy_metrics['certificate']] if haproxy_metrics else [])
     + ([haproxy_stats['tls']['certificate']] if haproxy_stats['tls'] is defined else [])
     + (haproxy_backends | selectattr('tls.ca_file', 'defined') | map(attribute='tls.ca_file') | list
        + ([haproxy_peers_tls['authority']] if haproxy_peers else [])) | unique }}

__haproxy_tls_binds: >-
  {{ ([haproxy_metrics['address'] ~ ':' ~ haproxy_metrics['port']] if haproxy_metrics else [])
     + ([haproxy_stats['address'] ~ ':' ~ haproxy_stats['tls']['port']] if haproxy_stats['tls'] is defined else []) }}

# Hashes of the Authorization header (RFC 7617) for each valid password. During a rotation, two passwords are valid.
__haproxy_stats_digests: >-
  {{ lookup('cluster.core.secret', 'stats_password', valid=true) | map('regex_replace', '^', 'stats:')
     | map('b64encode') | map('regex_replace', '^', 'Basic ') | map('hash', 'sha256') | sort }}
