---
__web_apache: "{{ lookup('cluster.core.platform', 'apache') }}"
__web_program: "{{ __web_apache.program if web_engine == 'apache' else 'nginx' }}"
__web_user: "{{ __web_apache.user if web_engine == 'apache' else lookup('cluster.core.platform', 'nginx_user') }}"
__web_drop_ins: /etc/systemd/system/{{ __web_program }}.service.d
__web_engine_check: "{{ __web_program }} {{ {'nginx': '-t -q -c', 'apache': '-t -f'}[web_engine] }}"
__web_check_config: "bash -c {{ lookup('cluster.core.template', 'check.sh.j2') | quote }}"

# Sites that serve files instead of forwarding to an application. Sites without a `site` directory get a default page.
__web_local_sites: "{{ web_sites | rejectattr('upstream') | list }}"
__web_sites_without_pages: "{{ __web_local_sites | rejectattr('site') | rejectattr('root', 'defined') | list }}"

__web_pages: >-
  {%- set files = [] -%}
  {%- for site in __web_sites_without_pages -%}
  {%-   set _ = files.append({'path': '/srv/www/' ~ site['name'] ~ '/index.html',
                              'placeholder': '<p>Served by <code>',
                              'content': lookup('cluster.core.template', 'index.html.j2',
                                                template_vars={'__web_site': site})}) -%}
  {%- endfor -%}
  {%- for site in __web_verifying_sites if site['upstream_tls']['authority'] -%}
  {%-   set _ = files.append({'path': __web_ca_files[site['name']],
                              'content': lookup('ansible.builtin.file', site['upstream_tls']['authority'], rstrip=false)}) -%}
  {%- endfor -%}
  {{ files }}

__web_certificate: /etc/cluster/certificates/web
__web_tls_sites: "{{ web_sites | selectattr('tls_port', 'defined') | list }}"
__web_verifying_sites: "{{ web_sites | selectattr('upstream_tls', 'defined') | list }}"
# The file with the CAs of each site's upstream.
__web_ca_files: >-
  {%- set files = {} -%}
  {%- for site in __web_verifying_sites -%}
  {%-   set _ = files.update({site['name']: '/etc/cluster/web-authorities/' ~ site['name'] ~ '.pem' if site['upstream_tls']['authority']
                              else site['upstream_tls']['ca_file'] | default(lookup('cluster.core.platform', 'ca_bundle'))}) -%}
  {%- endfor -%}
  {{ files }}
__web_tls_files: "{{ ([__web_certificate] if __web_tls_sites else []) + __web_ca_files.values() | unique }}"

__web_php_sites: "{{ web_sites | selectattr('php', 'defined') | list }}"
__web_php_packages: >-
  {{ lookup('cluster.core.platform', 'packages',
            *((['fpm'] + __web_php_sites | map(attribute='php.extensions') | flatten) | map('regex_replace', '^', 'web/php:'))) }}
__web_php_program: /usr/local/lib/cluster/php-fpm
__web_php_config: /etc/cluster/php-fpm.conf
__web_php_guards: /usr/local/lib/cluster/php
# A site that lists its scripts runs no others, so it needs no guard.
__web_php_guard_files: >-
  {%- set files = [] -%}
  {%- for site in __web_php_sites if not site['php']['scripts'] -%}
  {%-   set _ = files.append({'path': __web_php_guards ~ '/' ~ site['name'] ~ '.php',
                              'content': lookup('cluster.core.template', 'php/guard.php.j2', template_vars={'site': site})}) -%}
  {%- endfor -%}
  {{ files }}
__web_php_sockets: /run/cluster-php
__web_php_unit: /etc/systemd/system/cluster-php.service

# Whether a port without TLS accepts both HTTP/1.1 and HTTP/2. This needs nginx 1.25.1 or later.
__web_has_http2: >-
  {{ __web_packages_result['versions'] | default({}) | dict2items | selectattr('key', 'match', 'nginx') | map(attribute='value')
     | first | default('0') | split(':') | last is version('1.25.1', '>=') }}

__web_health_text: "{{ {'status': 'ok', 'node': web_node_name} | to_json }}"

# Succeeds if the health page of every site responds. gRPC sites are not checked, because they may accept only HTTP/2.
__web_healthy: >-
  {% for site in web_sites if not site['upstream'].startswith('grpc://') %}
  bash -c 'exec 3<>/dev/tcp/127.0.0.1/{{ site["port"] }} &&
  printf "GET {{ site["health_path"] }} HTTP/1.0\r\nHost: health\r\n\r\n" >&3 &&
  timeout 2 head -n 1 <&3 | grep -q " 200 "' ||
  { echo "site {{ site['name'] }} does not respond on port {{ site['port'] }}" >&2; exit 1; };
  {% endfor %}
  true
