---
__nginx_config: "{{ lookup('cluster.core.template', 'nginx.conf.j2') }}"

# A checksum of this configuration. nginx returns the checksum at /healthz, so that the role can detect a failed reload.
__nginx_mark: "{{ __nginx_config | hash('sha256') | truncate(12, true, '') }}"

# Whether nginx has the directive `http2`. From 1.25.1 on, the older parameter `listen ... http2` causes a warning.
__nginx_has_http2: >-
  {{ __nginx_packages_result['versions'] | default({}) | dict2items | selectattr('key', 'match', 'nginx') | map(attribute='value')
     | first | default('0') | split(':') | last is version('1.25.1', '>=') }}

# Addresses on which nginx serves statistics. They always include the loopback address, where the role requests /healthz.
__nginx_stats_binds: >-
  {{ [nginx_stats['address']] if nginx_stats['address'] in ['*', '0.0.0.0', '127.0.0.1']
     else [nginx_stats['address'], '127.0.0.1'] }}

# Open files that nginx needs: two for each connection, and some for the process itself.
__nginx_open_files: "{{ nginx_maxconn * 2 + 200 }}"

__nginx_check: "bash -c {{ lookup('cluster.core.template', 'check.sh.j2') | quote }}"

# Directory of the error pages that clients get while no server of a backend is up.
__nginx_pages: /etc/nginx/pages

# CA certificates for verifying backend servers that use TLS.
__nginx_ca_directory: /etc/nginx/authorities
__nginx_system_authorities: "{{ lookup('cluster.core.platform', 'ca_bundle') }}"

# The files to which nginx.conf refers.
__nginx_helper_files: >-
  {%- set files = [] -%}
  {%- for backend in nginx_backends if backend['error_page'] is defined -%}
  {%-   set _ = files.append({'path': __nginx_pages ~ '/' ~ backend['name'] ~ '.html',
                              'content': lookup('ansible.builtin.file', backend['error_page'], rstrip=false)}) -%}
  {%- endfor -%}
  {%- for backend in nginx_backends if (backend['tls'] | default({}))['authority'] | default('') -%}
  {%-   set _ = files.append({'path': __nginx_ca_directory ~ '/' ~ backend['name'] ~ '.pem',
                              'content': lookup('ansible.builtin.file', backend['tls']['authority'], rstrip=false)}) -%}
  {%- endfor -%}
  {{ files }}

__nginx_sandbox: /etc/systemd/system/nginx.service.d/40-sandbox.conf

# Succeeds if an nginx process that has loaded this configuration responds.
__nginx_healthy: >-
  bash -c 'exec 3<>/dev/tcp/127.0.0.1/{{ nginx_stats["port"] }} &&
  printf "GET /healthz HTTP/1.0\r\n\r\n" >&3 && timeout 2 grep -q "^ok {{ __nginx_mark }}" <&3' ||
  { echo "no process with the new configuration responds on port {{ nginx_stats['port'] }}" >&2; exit 1; }

# Succeeds if the node holds a virtual IP.
__nginx_in_use: grep -qsx MASTER /run/keepalived-states/*

# Passwords for the statistics. During a password rotation, two are valid, and each has its own file. The passwords are sorted by
# age, not by which one is current. That way, the files stay unchanged when the newer password becomes the current one.
__nginx_status_passwords: >-
  {{ lookup('cluster.core.secret', 'stats_password', valid=true, numbered=true)
     | sort(attribute='number') | map(attribute='value') | list }}
__nginx_status_users: [/etc/nginx/status_users, /etc/nginx/status_users_beside]

# The ciphers for TLS 1.2: Mozilla's "intermediate" list without finite-field Diffie-Hellman. All clients from 2013 or later
# support these ciphers. For TLS 1.3, OpenSSL chooses the ciphers.
__nginx_ciphers:
  - ECDHE-ECDSA-AES128-GCM-SHA256
  - ECDHE-RSA-AES128-GCM-SHA256
  - ECDHE-ECDSA-AES256-GCM-SHA384
  - ECDHE-RSA-AES256-GCM-SHA384
  - ECDHE-ECDSA-CHACHA20-POLY1305
  - ECDHE-RSA-CHACHA20-POLY1305
__nginx_curves: [X25519, prime256v1, secp384r1]
__nginx_hsts_seconds: 15768000 # half a year

# Directories of the certificates. nginx is reloaded when a certificate is renewed.
__nginx_certificates: >-
  {{ nginx_frontends | selectattr('tls', 'defined') | map(attribute='tls.certificate') | list
     + nginx_frontends | selectattr('tls', 'defined') | selectattr('tls.certificates', 'defined')
     | map(attribute='tls.certificates') | flatten
     + ([nginx_stats['tls']['certificate']] if nginx_stats['tls'] is defined else [])
     + nginx_backends | selectattr('tls.ca_file', 'defined') | map(attribute='tls.ca_file') | unique }}
